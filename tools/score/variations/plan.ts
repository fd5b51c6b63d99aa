import { createHash } from 'node:crypto';
import { sortBy } from 'es-toolkit';
import { isFaultListed } from '../../../packages/lab/src/faults/define-fault.js';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import { allFaults, faultTargets } from '../../../packages/lab/src/faults/registry.js';
import type { NodeKindName } from '../../../packages/lab/src/model/lab-options.js';
import { labSpec } from '../../../packages/lab/src/topology/lab-spec.js';
import { allVariations, findVariation } from '../../../packages/lab/src/variations/registry.js';
import type { Variation } from '../../../packages/lab/src/variations/variation.js';
import type { FaultCase } from '../case.js';

/** One case of `score --variations`: a variation, alone or paired with a fault. */
export interface VariationCase {
  readonly variation: string;
  /** The seed for the variation's numeric parameters. */
  readonly seed: number;
  readonly fault?: Pick<FaultCase, 'id' | 'place'> | undefined;
}

export interface VariationPlan {
  readonly nodeKind: NodeKindName;
  readonly seed: number;
  /** The ids of the variations to test. An empty list means every variation that works with this kind of node. */
  readonly variations: readonly string[];
  /** The size of a random sample of the variations. */
  readonly sample?: number | undefined;
  /** The faults for the pairs, as `ID` or `ID:TARGET`. An empty list means all faults. */
  readonly faults: readonly string[];
  /** The most pairs of a variation and a fault to test. */
  readonly pairs: number;
}

/** Returns a case's name: `VARIATION`, `VARIATION+FAULT` or `VARIATION+FAULT@TARGET`. The case's files are named after it. */
export function variationCaseName({ variation, fault }: Omit<VariationCase, 'seed'>): string {
  if (fault === undefined) return variation;
  const targetSuffix = fault.place === '' ? '' : `@${fault.place.replaceAll('/', '+')}`;
  return `${variation}+${fault.id}${targetSuffix}`;
}

/**
 * Derives a pseudo-random 31-bit number from its arguments alone.
 * With a shared random generator, adding a variation or fault would change all other cases and invalidate their stored records.
 */
const hashToNumber = (...names: readonly (string | number)[]): number =>
  createHash('sha256').update(names.join(' ')).digest().readUInt32BE() >>> 1;

function shuffleByHash<T extends { readonly id: string }>(items: readonly T[], ...names: readonly (string | number)[]): readonly T[] {
  const ranked = items.map((item) => ({ item, rank: hashToNumber(...names, item.id) }));
  return sortBy(ranked, ['rank']).map(({ item }) => item);
}

/** Returns the faults that can be diagnosed despite the variation. Their order is random, and each has a random target. */
function compatibleFaults(variation: Variation, { faults, nodeKind, seed }: VariationPlan): readonly FaultCase[] {
  const { sameAs = [], masks = [], excludes = [] } = variation;
  const incompatibleIds = [...sameAs, ...masks, ...excludes];
  const cluster = labSpec({ nodes: 3 });
  const requested = faults.length > 0 ? faults : allFaults.filter((fault) => fault.refusal?.(cluster) === undefined).map(({ id }) => id);
  const possible = requested.flatMap((text) => {
    const { fault, target } = findFault(text, cluster);
    // `allFaults` holds only the faults that work without containers.
    if (isFaultListed(fault, incompatibleIds) || !allFaults.includes(fault)) return [];
    if (nodeKind === 'real' && !fault.released) return [];
    const targets = text.includes(':') ? [target] : faultTargets(fault, cluster).map(({ place }) => place);
    const targetIndex = hashToNumber(seed, variation.id, fault.id, 'target') % targets.length;
    return { id: fault.id, place: targets[targetIndex] ?? '' };
  });
  return shuffleByHash(possible, seed, variation.id);
}

/**
 * Plans the cases: each variation alone, then the pairs. No variation gets a second fault before every variation has one.
 * @throws LabUsageError for an unknown variation, fault or target
 */
export function variationCases(plan: VariationPlan): readonly VariationCase[] {
  const { variations, nodeKind, sample, pairs, seed } = plan;
  const wanted =
    variations.length > 0
      ? [...new Set(variations)].map(findVariation)
      : allVariations.filter(({ fakeOnly }) => !fakeOnly || nodeKind === 'fake');
  const sampled = shuffleByHash(wanted, seed).slice(0, sample);
  const alone = wanted.filter((variation) => sampled.includes(variation)).map(({ id }) => ({ variation: id }));
  // `round` is 0 for each variation's first fault, 1 for its second, and so on.
  const paired = sampled.flatMap((variation) =>
    compatibleFaults(variation, plan).map((fault, round) => ({ round, pair: { variation: variation.id, fault } })),
  );
  const chosenPairs = sortBy(paired, ['round']).slice(0, pairs);
  const cases = [...alone, ...chosenPairs.map(({ pair }) => pair)];
  return cases.map((unseeded) => ({ ...unseeded, seed: hashToNumber(seed, variationCaseName(unseeded), 'values') }));
}
