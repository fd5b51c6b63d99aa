import { uniq } from 'es-toolkit';
import { mapByKnownKey, providersOf, servingNodeOf } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import { isProviderCode } from '../../facts/controls.js';
import { countedFactors } from '../../facts/factors.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { LocateOptions } from '../investigate.js';
import { type Located, type LocatedCause, locate } from '../locate.js';
import { type ComparedFactor, isBlockedByCooldown, isFailure, mayBeChance, observationsOf } from './observations.js';
import { componentsOf, isComponent, WHOLE_CLUSTER_SUSPECT } from './suspect-components.js';

/** The statistically most likely cause of some failures that no rule explains. */
export interface Attribution {
  /**
   * The cause is certain (`attributed`), indistinguishable from its rivals (`aliased`), or only the most likely one (`ambiguous`).
   * With `everything`, all requests fail. With `unattributed`, no cause was found.
   */
  readonly kind: 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';
  readonly culprits: readonly Suspect[];
  readonly rivals: readonly (readonly Suspect[])[];
  /** The suspects whose membership in a failing group is uncertain. */
  readonly doubtful: readonly Suspect[];
  readonly cases: readonly JudgedCase[];
}

/**
 * Returns the cause and its rivals without duplicates. The rival "everything" only means that no component stands out. It is therefore
 * dropped, unless no observation distinguishes it from the cause (`aliased`).
 */
function alternativesOf(
  { kind, cause, rivals }: Located<ComparedFactor>,
  suspectsOf: (cause: LocatedCause<ComparedFactor>) => readonly Suspect[],
): readonly (readonly Suspect[])[] {
  const suspectLists = [cause, ...rivals].map(suspectsOf);
  const distinctLists = new Map(suspectLists.map((suspects) => [JSON.stringify(suspects), suspects]));
  return [...distinctLists.values()].filter((suspects, index) => {
    const isCause = index === 0;
    return isCause || kind === 'aliased' || !isEverything(suspects);
  });
}

/**
 * Reorders the alternatives if a route and its provider explain the failures equally well. The provider comes first if the requests
 * reached the provider, because a node rejects the requests of a misconfigured route before that.
 */
function likeliestFirst(alternatives: readonly (readonly Suspect[])[], cases: readonly JudgedCase[]): readonly (readonly Suspect[])[] {
  const [first = []] = alternatives;
  const reachedProvider = cases.every((judged) => isProviderCode(judged.result.code) || isBlockedByCooldown(judged));
  if (!first.some(({ factor }) => factor === 'route') || !reachedProvider) return alternatives;
  const otherSuspects = first.filter(({ factor }) => factor !== 'route');
  const likelier = alternatives.find(
    (alternative) =>
      alternative.length === first.length &&
      alternative.some(({ factor }) => factor === 'provider') &&
      otherSuspects.every((suspect) => alternative.some(({ factor, level }) => factor === suspect.factor && level === suspect.level)),
  );
  return likelier === undefined ? alternatives : [likelier, ...alternatives.filter((one) => one !== likelier)];
}

const isEverything = (suspects: readonly Suspect[]): boolean => suspects.some(({ factor }) => factor === 'everything');

/** The lowest failure rate that counts as "everything fails". Below it, failures without a component stay unattributed. */
const MIN_TOTAL_FAILURE_RATE = 0.95;

function attributionOf(located: Located<ComparedFactor>, cases: readonly JudgedCase[], storesOf: StoresOf): Attribution {
  const { kind, doubtful, rate } = located;
  const suspectsOf = (cause: LocatedCause<ComparedFactor>): readonly Suspect[] => componentsOf(cause, cases, storesOf);
  const [culprits = [], ...rivals] = likeliestFirst(alternativesOf(located, suspectsOf), cases);
  const blamesComponent = located.cause.some(isComponent);
  // A single wrong response may be random, even if it is the only one of its check.
  const isSingleRandomFailure = cases.length === 1 && cases.every(mayBeChance);
  if (kind === 'unattributed') return unattributed(cases);
  if (!blamesComponent && (isSingleRandomFailure || rate < MIN_TOTAL_FAILURE_RATE)) return unattributed(cases);
  // The engine reports "everything" if all compared test cases fail. If those test cases share one component, that component is blamed.
  const kindForComponent = kind === 'everything' ? 'attributed' : kind;
  return {
    kind: isEverything(culprits) ? 'everything' : kindForComponent,
    culprits,
    rivals,
    doubtful: doubtful.length === 0 ? [] : suspectsOf(doubtful),
    cases,
  };
}

const unattributed = (cases: readonly JudgedCase[]): Attribution => ({
  kind: 'unattributed',
  culprits: [],
  rivals: [],
  doubtful: [],
  cases,
});

/** Merges attributions with the same suspects. The engine reports a cause that affects only some checks once for each check. */
export function mergeBySuspects(attributions: readonly Attribution[]): readonly Attribution[] {
  const bySuspects = new Map<string, Attribution>();
  for (const attribution of attributions) {
    const key = JSON.stringify(attribution.culprits);
    const earlier = bySuspects.get(key);
    bySuspects.set(key, earlier === undefined ? attribution : { ...earlier, cases: uniq([...earlier.cases, ...attribution.cases]) });
  }
  return [...bySuspects.values()];
}

function mergeAllNodes(attributions: readonly Attribution[], nodes: ReadonlySet<string>): readonly Attribution[] {
  const nodeAttributions = attributions.filter(({ culprits }) => culprits.every(({ factor }) => factor === 'node'));
  const blamedNodes = new Set(nodeAttributions.flatMap(({ culprits }) => culprits.map(({ level }) => level)));
  const [first] = nodeAttributions;
  if (first === undefined || nodes.size < 2 || blamedNodes.size < nodes.size) return attributions;
  const wholeCluster: Attribution = {
    kind: 'everything',
    culprits: [WHOLE_CLUSTER_SUSPECT],
    rivals: [],
    doubtful: [],
    cases: uniq(nodeAttributions.flatMap(({ cases }) => cases)),
  };
  return [wholeCluster, ...attributions.filter((one) => !nodeAttributions.includes(one))];
}

/** Adds to each attribution the unattributed failures that come from the same response. Several checks may evaluate one response. */
function withSameResponses(found: readonly Attribution[], cases: readonly JudgedCase[]): readonly Attribution[] {
  const attributedCases = new Set(found.flatMap((one) => one.cases));
  const unattributedByResponse = mapByKnownKey(
    cases.filter((judged) => isFailure(judged) && !attributedCases.has(judged)),
    ({ result }) => result.evidence[0],
  );
  return found.map((attribution) => ({
    ...attribution,
    cases: uniq([
      ...attribution.cases,
      ...attribution.cases.flatMap(({ result }) => unattributedByResponse.get(result.evidence[0] ?? '') ?? []),
    ]),
  }));
}

export const CASE_COMPARISON_OPTIONS: LocateOptions<ComparedFactor> = {
  factors: [...countedFactors, 'store', 'check'],
  grouped: 'node',
  scope: 'check',
};

const blamesOnlyStore = ({ culprits: [first, ...more] }: Attribution): boolean => first?.factor === 'store' && more.length === 0;

/**
 * Merges the attribution to a store with the attributions to nodes that use the store. This applies if some failures were seen directly in
 * the store, without a node. If none of the store's failures involve a node, a failing node that needs the store can absorb them. If they
 * involve several nodes, the store is the cause. It then absorbs each node whose failures all need the store.
 */
function mergeStoresWithNodes(attributions: readonly Attribution[], storesOf: StoresOf): readonly Attribution[] {
  const result = [...attributions];
  const failsWithoutNode = ({ cases }: Attribution): boolean => cases.some((judged) => servingNodeOf(judged) === undefined);
  for (const store of attributions.filter((attribution) => blamesOnlyStore(attribution) && failsWithoutNode(attribution))) {
    const nodes = new Set(store.cases.flatMap((judged) => servingNodeOf(judged) ?? []));
    if (nodes.size === 1) continue;
    const hasSeveralNodes = nodes.size > 1;
    const storeName = store.culprits[0]?.level;
    const needsStore = (judged: JudgedCase): boolean => storesOf(judged).byCheck.some((name) => name === storeName);
    const failsOnlyAtStore = ({ cases }: Attribution): boolean => cases.every(needsStore);
    const nodeAttributions = result
      .filter(({ culprits }) => culprits.some(({ factor }) => factor === 'node'))
      .filter((attribution) => (hasSeveralNodes ? failsOnlyAtStore(attribution) : attribution.cases.some(needsStore)));
    const canAbsorbStore = (attribution: Attribution): boolean => attribution.culprits.length === 1 || !failsOnlyAtStore(attribution);
    const faultyNode = hasSeveralNodes ? undefined : nodeAttributions.find(canAbsorbStore);
    const kept = faultyNode ?? store;
    const absorbed = faultyNode === undefined ? nodeAttributions : [store];
    result[result.indexOf(kept)] = { ...kept, cases: uniq([kept, ...absorbed].flatMap(({ cases }) => cases)) };
    for (const attribution of absorbed) result.splice(result.indexOf(attribution), 1);
  }
  return result;
}

/** Merges a failing provider into a failing identity, if only that identity uses the provider. `cases` includes those that passed. */
function mergePrivateProviders(attributions: readonly Attribution[], cases: readonly JudgedCase[]): readonly Attribution[] {
  const result = [...attributions];
  for (const attribution of attributions) {
    const [provider, another] = attribution.culprits;
    if (provider?.factor !== 'provider' || another !== undefined) continue;
    const identitiesOfProvider = new Set(
      cases.filter((judged) => providersOf(judged).includes(provider.level)).map(({ test }) => test.identity),
    );
    const identityIndex = result.findIndex(
      ({ culprits: [suspect, ...more] }) => suspect?.factor === 'identity' && more.length === 0 && identitiesOfProvider.has(suspect.level),
    );
    const identityAttribution = result[identityIndex];
    if (identitiesOfProvider.size !== 1 || identityAttribution === undefined) continue;
    result[identityIndex] = { ...identityAttribution, cases: uniq([...identityAttribution.cases, ...attribution.cases]) };
    result.splice(result.indexOf(attribution), 1);
  }
  return result;
}

/** Returns one attribution for each cause, however many checks it affects. Failures without a cause come last, as `unattributed`. */
export function attributeRemainder(
  cases: readonly JudgedCase[],
  storesOf: StoresOf = () => ({ byCheck: [], byToken: [] }),
): readonly Attribution[] {
  const observedCases = observationsOf(cases, storesOf);
  const causes = locate(
    observedCases.map(({ observation }) => observation),
    CASE_COMPARISON_OPTIONS,
  );
  const found = causes
    .map((cause) => {
      const failedCases = uniq(cause.failures.flatMap((index) => observedCases[index]?.test ?? []));
      return attributionOf(cause, failedCases, storesOf);
    })
    .filter(({ kind, cases }) => kind !== 'unattributed' && cases.length > 0);
  const attributions = withSameResponses(found, cases);
  const explained = new Set(attributions.flatMap(({ cases }) => cases));
  const unexplained = cases.filter((judged) => isFailure(judged) && !explained.has(judged));
  const nodes = new Set(cases.flatMap((judged) => servingNodeOf(judged) ?? []));
  let merged = mergeBySuspects(attributions);
  // Merging all nodes can create a second attribution to "everything", so equal suspects are merged again.
  merged = mergeBySuspects(mergeAllNodes(merged, nodes));
  merged = mergeStoresWithNodes(merged, storesOf);
  merged = mergePrivateProviders(merged, cases);
  return unexplained.length === 0 ? merged : [...merged, unattributed(unexplained)];
}
