import { groupedBy, providersOf, servedNode, unique } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import { isProviderCode } from '../../facts/controls.js';
import { countedFactors } from '../../facts/factors.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { LocateOptions } from '../investigate.js';
import { type Located, type LocatedCause, locate } from '../locate.js';
import { type ComparedFactor, isFailure, isResting, mayBeChance, observationsOf } from './observations.js';
import { componentsOf, everything, isComponent } from './suspect-components.js';

/** What failures that no rule knew have in common. */
export interface Attribution {
  readonly kind: 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';
  readonly culprits: readonly Suspect[];
  readonly rivals: readonly (readonly Suspect[])[];
  /** Of a group of suspects those that may or may not belong to it. */
  readonly doubtful: readonly Suspect[];
  /** The failures that it accounts for. */
  readonly cells: readonly JudgedCase[];
}

/** The cause and its rivals, each by other names. Everything in part is no rival of a component: that is what nothing stands out of. */
function alternativesOf(
  { kind, cause, rivals }: Located<ComparedFactor>,
  namesOf: (cause: LocatedCause<ComparedFactor>) => readonly Suspect[],
): readonly (readonly Suspect[])[] {
  const named = new Map([cause, ...rivals].map(namesOf).map((suspects) => [JSON.stringify(suspects), suspects]));
  return [...named.values()].filter((suspects, at) => at === 0 || kind === 'aliased' || !isEverything(suspects));
}

/**
 * A route that reaches one provider, and that provider, are never apart. Where requests came as far as the provider, it is the likelier of the
 * two: a route that is wrong is refused before.
 */
function likeliestFirst(alternatives: readonly (readonly Suspect[])[], cases: readonly JudgedCase[]): readonly (readonly Suspect[])[] {
  const [first = []] = alternatives;
  const cameToProvider = cases.every((testCase) => isProviderCode(testCase.verdict.code) || isResting(testCase));
  if (!first.some(({ factor }) => factor === 'route') || !cameToProvider) return alternatives;
  const rest = first.filter(({ factor }) => factor !== 'route');
  const likelier = alternatives.find(
    (one) =>
      one.length === first.length &&
      one.some(({ factor }) => factor === 'provider') &&
      rest.every((own) => one.some(({ factor, level }) => factor === own.factor && level === own.level)),
  );
  return likelier === undefined ? alternatives : [likelier, ...alternatives.filter((one) => one !== likelier)];
}

const isEverything = (suspects: readonly Suspect[]): boolean => suspects.some(({ factor }) => factor === 'everything');

/** From this rate on everything fails; below it failures are spread over everything, and nothing stands out. */
const ALL = 0.95;

function attributionOf(located: Located<ComparedFactor>, cells: readonly JudgedCase[], storesOf: StoresOf): Attribution {
  const { kind, doubtful, rate } = located;
  const namesOf = (own: LocatedCause<ComparedFactor>): readonly Suspect[] => componentsOf(own, cells, storesOf);
  const [culprits = [], ...rivals] = likeliestFirst(alternativesOf(located, namesOf), cells);
  // One response that is wrong may be chance: that it is all there is of its kind says nothing.
  if (cells.length === 1 && cells.every(mayBeChance) && !located.cause.some(isComponent)) return unattributed(cells);
  if (kind === 'unattributed' || (!located.cause.some(isComponent) && rate < ALL)) return unattributed(cells);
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

/** A cause that shows in some checks only is located in each of them: it is still one. */
export function merged(attributions: readonly Attribution[]): readonly Attribution[] {
  const bySuspects = new Map<string, Attribution>();
  for (const one of attributions) {
    const name = JSON.stringify(one.culprits);
    const known = bySuspects.get(name);
    bySuspects.set(name, known === undefined ? one : { ...known, cells: unique([...known.cells, ...one.cells]) });
  }
  return [...bySuspects.values()];
}

/** Causes that name every node between them are one: what all nodes share. */
function withoutEveryNode(attributions: readonly Attribution[], nodes: ReadonlySet<string>): readonly Attribution[] {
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

/** Several checks may judge one response. It has one cause, though that was located in only one of them. */
function withSameResponses(found: readonly Attribution[], cases: readonly JudgedCase[]): readonly Attribution[] {
  const located = new Set(found.flatMap((one) => one.cells));
  const left = groupedBy(
    cases.filter((testCase) => isFailure(testCase) && !located.has(testCase)),
    ({ verdict }) => verdict.evidence[0],
  );
  return found.map((one) => ({
    ...one,
    cells: unique([...one.cells, ...one.cells.flatMap(({ verdict }) => left.get(verdict.evidence[0] ?? '') ?? [])]),
  }));
}

/** How test cases are compared. */
export const comparison: LocateOptions<ComparedFactor> = {
  factors: [...countedFactors, 'store', 'check'],
  grouped: 'node',
  scope: 'check',
};

const isStore = ({ culprits: [first, ...more] }: Attribution): boolean => first?.factor === 'store' && more.length === 0;

/**
 * A store that fails and nodes that fail at it are one cause. What is seen in a store itself has no node, so it cannot say whose work it is: if one node
 * fails at that store, it is that node's. If several do, it is the store's, and so is one more node that fails at nothing else.
 */
function withStoresMerged(attributions: readonly Attribution[], storesOf: StoresOf): readonly Attribution[] {
  const left = [...attributions];
  for (const store of attributions.filter((one) => isStore(one) && one.cells.some((testCase) => servedNode(testCase) === undefined))) {
    const nodes = new Set(store.cells.flatMap((testCase) => servedNode(testCase) ?? []));
    if (nodes.size === 1) continue;
    const needsIt = (testCase: JudgedCase): boolean => storesOf(testCase).byCheck.some((name) => name === store.culprits[0]?.level);
    const isOnlyThere = ({ cells }: Attribution): boolean => cells.every(needsIt);
    const onNodes = left.filter(
      (one) => one.culprits.some(({ factor }) => factor === 'node') && (nodes.size > 1 ? isOnlyThere(one) : one.cells.some(needsIt)),
    );
    const cause = nodes.size > 1 ? undefined : onNodes.find((one) => one.culprits.length === 1 || !isOnlyThere(one));
    const [kept, gone] = cause === undefined ? [store, onNodes] : [cause, [store]];
    left[left.indexOf(kept)] = { ...kept, cells: unique([kept, ...gone].flatMap(({ cells }) => cells)) };
    for (const one of gone) left.splice(left.indexOf(one), 1);
  }
  return left;
}

/**
 * A provider that one identity alone can reach fails with that identity. Where the identity fails elsewhere too, it is one cause.
 *
 * @param cases all that were compared, passes included
 */
function withoutOwnProviders(attributions: readonly Attribution[], cases: readonly JudgedCase[]): readonly Attribution[] {
  const left = [...attributions];
  for (const one of attributions) {
    const [provider, another] = one.culprits;
    if (provider?.factor !== 'provider' || another !== undefined) continue;
    const users = new Set(cases.filter((testCase) => providersOf(testCase).includes(provider.level)).map(({ cell }) => cell.identity));
    const at = left.findIndex(({ culprits: [own, ...more] }) => own?.factor === 'identity' && more.length === 0 && users.has(own.level));
    const cause = left[at];
    if (users.size !== 1 || cause === undefined) continue;
    left[at] = { ...cause, cells: unique([...cause.cells, ...one.cells]) };
    left.splice(left.indexOf(one), 1);
  }
  return left;
}

/**
 * Finds what the failing ones among `cells` (judged, passes included) have in common. One cause is one attribution, whatever number of checks it
 * shows in. Failures that no cause accounts for come last, as `unattributed`.
 *
 * @param storesOf the shared stores that a test case needs; left out: none
 */
export function attributeRemainder(
  cases: readonly JudgedCase[],
  storesOf: StoresOf = () => ({ byCheck: [], byToken: [] }),
): readonly Attribution[] {
  const probes = observationsOf(cases, storesOf);
  const located = locate(
    probes.map(({ observation }) => observation),
    comparison,
  );
  const found = located
    .map((one) => attributionOf(one, unique(one.failures.flatMap((at) => probes[at]?.cell ?? [])), storesOf))
    .filter(({ kind, cells: own }) => kind !== 'unattributed' && own.length > 0);
  const named = withSameResponses(found, cases);
  const explained = new Set(named.flatMap(({ cells: own }) => own));
  const left = cases.filter((testCase) => isFailure(testCase) && !explained.has(testCase));
  const nodes = new Set(cases.flatMap((testCase) => servedNode(testCase) ?? []));
  return [
    ...withoutOwnProviders(withStoresMerged(merged(withoutEveryNode(merged(named), nodes)), storesOf), cases),
    ...(left.length === 0 ? [] : [unattributed(left)]),
  ];
}
