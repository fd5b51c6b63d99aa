import { mapRecordValues } from '../faults/helpers/setup-edits.js';
import { type DrawnParameters, drawFromRanges, drawnValue } from '../faults/ranges.js';
import type { Lab } from '../model/lab.js';
import { LabNotStarted } from '../support/errors.js';
import { seededRandom } from '../topology/seeded-random.js';
import { failingRoutes } from './proofs/application.js';
import type { Variation, VariationContext } from './variation.js';

/** Chooses a whole number from each of a variation's ranges. Without a seed it takes the geometric mean of the range. */
export function drawVariationValues({ ranges = {} }: Variation, seed?: number): DrawnParameters {
  const random = seed === undefined ? undefined : seededRandom(seed);
  return mapRecordValues(drawFromRanges(ranges, random), Math.round);
}

/**
 * Proves that the variation was absent before, that it is active now, and that every route still works.
 * @returns a function that reverts the variation
 * @throws LabNotStarted if a proof fails, which leaves the lab unusable
 */
export async function applyVariation(lab: Lab, variation: Variation, seed?: number): Promise<() => Promise<void>> {
  const chosenValues = drawVariationValues(variation, seed);
  const revertCallbacks: (() => unknown)[] = [];
  const afterProofCallbacks: (() => unknown)[] = [];
  const context: VariationContext = {
    lab,
    chosenValue: (name) => drawnValue(chosenValues, name),
    onRevert: (undo) => revertCallbacks.unshift(undo),
    afterProof: (reset) => afterProofCallbacks.push(reset),
  };
  const toApplyError = (reason: string) => new LabNotStarted(`Failed to apply ${variation.id}: ${reason}. Please report this.`);

  // A variation without `apply` was set up when the lab started, so it was never absent.
  if (variation.apply !== undefined) {
    const { inForce, seen } = await variation.proof.run(context);
    if (inForce) throw toApplyError(`its proof holds without it: ${seen}`);
    await variation.apply(context);
  }
  const failing = await failingRoutes(lab);
  if (failing.length > 0) throw toApplyError(`the cluster is not healthy with it: ${failing.join('; ')}`);
  const { inForce, seen } = await variation.proof.run(context);
  if (!inForce) throw toApplyError(`it is not in force: ${seen}`);
  for (const reset of afterProofCallbacks) await reset();
  return async () => {
    for (const undo of revertCallbacks) await undo();
  };
}
