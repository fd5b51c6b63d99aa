import { LabNotStarted } from '../errors.js';
import { type Drawn, drawFromRanges, drawnValue } from '../faults/ranges.js';
import { mapRecordValues } from '../faults/setup-edits.js';
import type { Lab } from '../lab.js';
import { seededRandom } from '../spec/seeded-random.js';
import { failingRoutes } from './proofs/application.js';
import type { Site, Variation } from './variation.js';

/** Chooses a whole number from each of a variation's ranges. Without a seed it takes the geometric mean. */
export const drawVariationValues = ({ ranges = {} }: Variation, seed?: number): Drawn =>
  mapRecordValues(drawFromRanges(ranges, seed === undefined ? undefined : seededRandom(seed)), Math.round);

/**
 * Applies a variation (a legitimate difference of a healthy cluster) to a running lab.
 * It proves that the variation was absent before, that it is active now, and that every route still works.
 * @returns a function that reverts the variation
 * @throws LabNotStarted if a proof fails, which leaves the lab unusable
 */
export async function applyVariation(lab: Lab, variation: Variation, seed?: number): Promise<() => Promise<void>> {
  const drawn = drawVariationValues(variation, seed);
  const undos: (() => unknown)[] = [];
  const resets: (() => unknown)[] = [];
  const site: Site = {
    lab,
    drawn: (name) => drawnValue(drawn, name),
    onRevert: (undo) => undos.unshift(undo),
    afterProof: (reset) => resets.push(reset),
  };
  const applyError = (reason: string) => new LabNotStarted(`Failed to apply ${variation.id}: ${reason}. Please report this.`);

  if (variation.apply !== undefined) {
    const before = await variation.proof.run(site);
    if (before.inForce) throw applyError(`its proof holds without it: ${before.seen}`);
    await variation.apply(site);
  }
  const failing = await failingRoutes(lab);
  if (failing.length > 0) throw applyError(`the cluster is not healthy with it: ${failing.join('; ')}`);
  const { inForce, seen } = await variation.proof.run(site);
  if (!inForce) throw applyError(`it is not in force: ${seen}`);
  for (const reset of resets) await reset();
  return async () => {
    for (const undo of undos) await undo();
  };
}
