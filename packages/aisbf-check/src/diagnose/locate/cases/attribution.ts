import { groupedBy, providersOf, servedNode, unique } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import { isProviderCode } from '../../facts/controls.js';
import { countedFactors } from '../../facts/factors.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { LocateOptions } from '../investigate.js';
import { type Located, type LocatedCause, locate } from '../locate.js';
import { type ComparedFactor, isBlockedByCooldown, isFailure, mayBeChance, observationsOf } from './observations.js';
import { componentsOf, everything, isComponent } from './suspect-components.js';

/** The statistically most likely cause of some failures that no rule explains. */
export interface Attribution {
  readonly kind: 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';
  readonly culprits: readonly Suspect[];
  /** Other sets of suspects that could explain the same failures. */
  readonly rivals: readonly (readonly Suspect[])[];
  /** The suspects whose membership in a failing group is uncertain. */
  readonly doubtful: readonly Suspect[];
  /** The failed test cases that the cause explains. */
  readonly cells: readonly JudgedCase[];
}

/**
 * Returns the cause and its rivals without duplicates. The rival "everything" is dropped unless it is aliased with the cause (no observation
 * distinguishes them), because it only means that no component stands out.
 */
function alternativesOf(
  { kind, cause, rivals }: Located<ComparedFactor>,
  namesOf: (cause: LocatedCause<ComparedFactor>) => readonly Suspect[],
): readonly (readonly Suspect[])[] {
  const named = new Map([cause, ...rivals].map(namesOf).map((suspects) => [JSON.stringify(suspects), suspects]));
  return [...named.values()].filter((suspects, index) => index === 0 || kind === 'aliased' || !isEverything(suspects));
}

/**
 * Moves a provider ahead of the route that it is confounded with, if the requests reached the provider. A misconfigured route would have
 * been rejected earlier.
 */
function likeliestFirst(alternatives: readonly (readonly Suspect[])[], cases: readonly JudgedCase[]): readonly (readonly Suspect[])[] {
  const [first = []] = alternatives;
  const reachedProvider = cases.every((testCase) => isProviderCode(testCase.verdict.code) || isBlockedByCooldown(testCase));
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

function attributionOf(located: Located<ComparedFactor>, cells: readonly JudgedCase[], storesOf: StoresOf): Attribution {
  const { kind, doubtful, rate } = located;
  const namesOf = (cause: LocatedCause<ComparedFactor>): readonly Suspect[] => componentsOf(cause, cells, storesOf);
  const [culprits = [], ...rivals] = likeliestFirst(alternativesOf(located, namesOf), cells);
  // A single wrong response may be random, even if it is the only one of its check.
  if (cells.length === 1 && cells.every(mayBeChance) && !located.cause.some(isComponent)) return unattributed(cells);
  if (kind === 'unattributed' || (!located.cause.some(isComponent) && rate < MIN_TOTAL_FAILURE_RATE)) return unattributed(cells);
  return {
    kind: isEverything(culprits) ? 'everything' : kind === 'everything' ? 'attributed' : kind,
    culprits,
    rivals,
    doubtful: doubtful.length === 0 ? [] : namesOf(doubtful),
    cells,
  };
}

const unattributed = (cells: readonly JudgedCase[]): Attribution => ({
  kind: 'unattributed',
  culprits: [],
  rivals: [],
  doubtful: [],
  cells,
});

/** Merges attributions with the same suspects. A cause that affects only some checks is located once for each of them. */
export function mergeBySuspects(attributions: readonly Attribution[]): readonly Attribution[] {
  const bySuspects = new Map<string, Attribution>();
  for (const attribution of attributions) {
    const key = JSON.stringify(attribution.culprits);
    const known = bySuspects.get(key);
    bySuspects.set(key, known === undefined ? attribution : { ...known, cells: unique([...known.cells, ...attribution.cells]) });
  }
  return [...bySuspects.values()];
}

/** Replaces attributions that together name every node with one attribution to "everything". */
function mergeAllNodes(attributions: readonly Attribution[], nodes: ReadonlySet<string>): readonly Attribution[] {
  const onNodes = attributions.filter(({ culprits }) => culprits.every(({ factor }) => factor === 'node'));
  const named = new Set(onNodes.flatMap(({ culprits }) => culprits.map(({ level }) => level)));
  const [first] = onNodes;
  if (first === undefined || nodes.size < 2 || named.size < nodes.size) return attributions;
  const all: Attribution = {
    kind: 'everything',
    culprits: [everything],
    rivals: [],
    doubtful: [],
    cells: unique(onNodes.flatMap(({ cells }) => cells)),
  };
  return [all, ...attributions.filter((one) => !onNodes.includes(one))];
}

/** Adds the unattributed failures that judge the same response as an attributed one. Several checks may judge one response. */
function withSameResponses(found: readonly Attribution[], cases: readonly JudgedCase[]): readonly Attribution[] {
  const located = new Set(found.flatMap((one) => one.cells));
  const unattributedByResponse = groupedBy(
    cases.filter((testCase) => isFailure(testCase) && !located.has(testCase)),
    ({ verdict }) => verdict.evidence[0],
  );
  return found.map((attribution) => ({
    ...attribution,
    cells: unique([
      ...attribution.cells,
      ...attribution.cells.flatMap(({ verdict }) => unattributedByResponse.get(verdict.evidence[0] ?? '') ?? []),
    ]),
  }));
}

/** The factors by which the statistical engine compares test cases. */
export const CASE_COMPARISON_OPTIONS: LocateOptions<ComparedFactor> = {
  factors: [...countedFactors, 'store', 'check'],
  grouped: 'node',
  scope: 'check',
};

const isStore = ({ culprits: [first, ...more] }: Attribution): boolean => first?.factor === 'store' && more.length === 0;

/**
 * Merges a failing store with the nodes that fail when they use it. A failure seen in the store itself names no node. If only one node
 * fails at the store, that node is the cause. If several do, the store is the cause, and it absorbs each node that fails nowhere else.
 */
function mergeStoresWithNodes(attributions: readonly Attribution[], storesOf: StoresOf): readonly Attribution[] {
  const result = [...attributions];
  for (const store of attributions.filter((one) => isStore(one) && one.cells.some((testCase) => servedNode(testCase) === undefined))) {
    const nodes = new Set(store.cells.flatMap((testCase) => servedNode(testCase) ?? []));
    if (nodes.size === 1) continue;
    const needsStore = (testCase: JudgedCase): boolean => storesOf(testCase).byCheck.some((name) => name === store.culprits[0]?.level);
    const failsOnlyAtStore = ({ cells }: Attribution): boolean => cells.every(needsStore);
    const onNodes = result.filter(
      (attribution) =>
        attribution.culprits.some(({ factor }) => factor === 'node') &&
        (nodes.size > 1 ? failsOnlyAtStore(attribution) : attribution.cells.some(needsStore)),
    );
    const cause = nodes.size > 1 ? undefined : onNodes.find((one) => one.culprits.length === 1 || !failsOnlyAtStore(one));
    const [kept, absorbed] = cause === undefined ? [store, onNodes] : [cause, [store]];
    result[result.indexOf(kept)] = { ...kept, cells: unique([kept, ...absorbed].flatMap(({ cells }) => cells)) };
    for (const one of absorbed) result.splice(result.indexOf(one), 1);
  }
  return result;
}

/**
 * Merges a failing provider into a failing identity, if only that identity uses the provider.
 *
 * @param cases all compared test cases, including those that passed
 */
function mergePrivateProviders(attributions: readonly Attribution[], cases: readonly JudgedCase[]): readonly Attribution[] {
  const result = [...attributions];
  for (const attribution of attributions) {
    const [provider, another] = attribution.culprits;
    if (provider?.factor !== 'provider' || another !== undefined) continue;
    const users = new Set(cases.filter((testCase) => providersOf(testCase).includes(provider.level)).map(({ cell }) => cell.identity));
    const identityIndex = result.findIndex(
      ({ culprits: [suspect, ...more] }) => suspect?.factor === 'identity' && more.length === 0 && users.has(suspect.level),
    );
    const cause = result[identityIndex];
    if (users.size !== 1 || cause === undefined) continue;
    result[identityIndex] = { ...cause, cells: unique([...cause.cells, ...attribution.cells]) };
    result.splice(result.indexOf(attribution), 1);
  }
  return result;
}

/**
 * Finds what the failed test cases have in common, by comparing them with those that passed. Returns one attribution for each cause,
 * however many checks it affects. Failures without a cause come last, as `unattributed`.
 *
 * @param storesOf returns the shared stores that a test case needs (default: none)
 */
export function attributeRemainder(
  cases: readonly JudgedCase[],
  storesOf: StoresOf = () => ({ byCheck: [], byToken: [] }),
): readonly Attribution[] {
  const probes = observationsOf(cases, storesOf);
  const located = locate(
    probes.map(({ observation }) => observation),
    CASE_COMPARISON_OPTIONS,
  );
  const found = located
    .map((one) => attributionOf(one, unique(one.failures.flatMap((at) => probes[at]?.cell ?? [])), storesOf))
    .filter(({ kind, cells: own }) => kind !== 'unattributed' && own.length > 0);
  const named = withSameResponses(found, cases);
  const explained = new Set(named.flatMap(({ cells: own }) => own));
  const unexplained = cases.filter((testCase) => isFailure(testCase) && !explained.has(testCase));
  const nodes = new Set(cases.flatMap((testCase) => servedNode(testCase) ?? []));
  return [
    ...mergePrivateProviders(mergeStoresWithNodes(mergeBySuspects(mergeAllNodes(mergeBySuspects(named), nodes)), storesOf), cases),
    ...(unexplained.length === 0 ? [] : [unattributed(unexplained)]),
  ];
}
