import { createHash } from 'node:crypto';
import { sortBy } from 'es-toolkit';
import { isFaultListed } from '../../faults/define-fault.js';
import { findFault } from '../../faults/find-fault.js';
import { allFaults, faultTargets } from '../../faults/registry.js';
import type { NodeKindName } from '../../lab-options.js';
import { labSpec } from '../../spec/lab-spec.js';
import { allVariations, findVariation } from '../../variations/registry.js';
import type { Variation } from '../../variations/variation.js';
import type { FaultCase } from '../case.js';

/** One case of `score --variations`: a variation (a healthy cluster of an unusual form), alone or paired with a fault. */
export interface VariationCase {
  readonly variation: string;
  /** The seed for the values of the variation's ranges. */
  readonly seed: number;
  readonly fault?: Pick<FaultCase, 'id' | 'place'> | undefined;
}

export interface VariationPlan {
  readonly nodeKind: NodeKindName;
  readonly seed: number;
  /** The ids to test. An empty list means all that the node kind supports. */
  readonly variations: readonly string[];
  /** The size of a random sample of the variations. */
  readonly sample?: number | undefined;
  /** The faults for the pairs, as `ID` or `ID:TARGET`. An empty list means all faults. */
  readonly faults: readonly string[];
  readonly pairs: number;
}

/** Returns a case's name, which its files also use. */
export const variationCaseName = ({ variation, fault }: Omit<VariationCase, 'seed'>): string =>
  fault === undefined ? variation : `${variation}+${fault.id}${fault.place && `@${fault.place.replaceAll('/', '+')}`}`;

/** Derives a pseudo-random number from names alone, so that a new variation or fault does not change a seed's other cases or their records. */
const hashToNumber = (...names: readonly (string | number)[]): number =>
  createHash('sha256').update(names.join(' ')).digest().readUInt32BE() >>> 1;

function shuffleByHash<T extends { readonly id: string }>(items: readonly T[], ...names: readonly (string | number)[]): readonly T[] {
  const ranked = items.map((item) => ({ item, rank: hashToNumber(...names, item.id) }));
  return sortBy(ranked, ['rank']).map(({ item }) => item);
}

/** Returns the faults that must still be found together with a variation, in random order and each at a random target. */
function compatibleFaults(variation: Variation, { faults, nodeKind, seed }: VariationPlan): readonly FaultCase[] {
  const { sameAs = [], masks = [], excludes = [] } = variation;
  const spec = labSpec({ nodes: 3 });
  const possible = (faults.length > 0 ? faults : allFaults.map(({ id }) => id)).flatMap((text) => {
    const { fault, place } = findFault(text, spec);
    if (isFaultListed(fault, [...sameAs, ...masks, ...excludes]) || !allFaults.includes(fault)) return [];
    if (nodeKind === 'real' && !fault.released) return [];
    const targets = text.includes(':') ? [place] : faultTargets(fault, spec).map((one) => one.place);
    return { id: fault.id, place: targets[hashToNumber(seed, variation.id, fault.id, 'target') % targets.length] ?? '' };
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
  const alone = wanted.filter((one) => sampled.includes(one)).map(({ id }) => ({ variation: id }));
  const paired = sampled.flatMap((variation) =>
    compatibleFaults(variation, plan).map((fault, round) => ({ round, pair: { variation: variation.id, fault } })),
  );
  const cases = [
    ...alone,
    ...sortBy(paired, ['round'])
      .slice(0, pairs)
      .map(({ pair }) => pair),
  ];
  return cases.map((one) => ({ ...one, seed: hashToNumber(seed, variationCaseName(one), 'values') }));
}
