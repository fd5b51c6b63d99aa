import { groupBy, isEqual, orderBy, uniq, uniqBy } from 'es-toolkit';
import type { ClusterChange, Suspect } from '../model/finding.js';
import { joinFirstNames } from './listed.js';
import { withIdsOf } from './pair-nodes.js';
import type { ClusterState, Fact } from './state.js';
import { type Difference, routeComponent } from './topic.js';
import { allTopics } from './topics/registry.js';

const PROPER_NAMES: Readonly<Record<string, string>> = { 'store mysql': 'MySQL', 'store redis': 'Redis', 'entry balancer': 'the balancer' };

const keyOf = ({ factor, level }: Suspect): string => `${factor} ${level}`;

const isNode = ({ factor }: Suspect): boolean => factor === 'node';

/** The subject is always singular, so that the same verb fits any number of nodes. */
function subjectOf(components: readonly Suspect[], { nodes }: ClusterState): string {
  const names = components.map((component) => (isNode(component) ? component.level : (PROPER_NAMES[keyOf(component)] ?? keyOf(component))));
  if (names.length === 1) return joinFirstNames(names);
  return isEqual(names.toSorted(), nodes.toSorted()) ? 'every node' : `each of ${joinFirstNames(names)}`;
}

function differencesOf(was: Fact, now: Fact): readonly Difference[] {
  if (isEqual(was.values, now.values)) return [];
  const topic = allTopics.find(({ id }) => id === now.topic);
  return topic?.compare(was.values, now.values, now.name ?? '') ?? [];
}

/** A difference with the period in which it arose: after the run at `since`, and no later than the run at `seen`. */
interface DatedDifference extends Difference, Pick<ClusterChange, 'topic' | 'since' | 'seen'> {
  readonly component: Suspect;
}

/** Finds the differences in one fact, and uses the runs in between to narrow down when each of them arose. */
function datedDifferences(was: Fact, between: readonly Fact[], now: Fact): readonly DatedDifference[] {
  const differences = differencesOf(was, now);
  if (differences.length === 0) return [];
  const idOf = ({ component, says, item }: Difference): string => JSON.stringify([component, says, item]);
  const runs = between.map((fact) => {
    const changesSoFar = new Set(differencesOf(was, fact).map(idOf));
    // The text of a measured difference, such as a latency, varies from run to run, so its id cannot be found in `changesSoFar`.
    // A run therefore also counts as changed if its values match those of the latest run.
    const matchesLatest = differencesOf(fact, now).length === 0;
    return { at: fact.at, changesSoFar, matchesLatest };
  });
  return differences.map((difference) => {
    const lastUnchangedRun = runs.findLast((run) => !run.matchesLatest && !run.changesSoFar.has(idOf(difference)));
    const since = lastUnchangedRun?.at ?? was.at;
    const firstChangedRun = runs.find((run) => run.at > since && run.changesSoFar.size > 0);
    const seen = firstChangedRun?.at ?? now.at;
    return { component: now.component, ...difference, topic: now.topic, since, seen };
  });
}

function mergeDifferences<T>(
  all: readonly DatedDifference[],
  keyIn: (difference: DatedDifference) => readonly string[],
  merge: (first: DatedDifference, group: readonly DatedDifference[]) => T,
): readonly T[] {
  const groups = groupBy(all, (change) => JSON.stringify([change.topic, change.since, change.seen, change.says, ...keyIn(change)]));
  return Object.values(groups).flatMap((group) => (group[0] === undefined ? [] : [merge(group[0], group)]));
}

const affectedComponents = (group: readonly DatedDifference[]): readonly Suspect[] =>
  uniqBy(
    group.flatMap(({ touches = [] }) => touches),
    keyOf,
  );

/** Topics use the ids of AISBF, but findings use those of the cluster file. */
function toDeclaredRoutes(component: Suspect, { routes }: ClusterState): readonly Suspect[] {
  const { factor, level } = component;
  if (factor !== 'route') return [component];
  return routes.filter(({ calls }) => calls === level).map(({ id }) => routeComponent(id));
}

/**
 * Lists what changed in a cluster between 2 runs, newest first. A fact that only one of the runs saw is not a change.
 *
 * @param between the runs in between, oldest first; they narrow the period of each change
 */
export function changesBetween(before: ClusterState, after: ClusterState, between: readonly ClusterState[] = []): readonly ClusterChange[] {
  const earlierFacts = withIdsOf(after, before).facts;
  const statesBetween = between.map((state) => withIdsOf(after, state));
  const found = Object.entries(after.facts).flatMap(([key, now]) => {
    const was = earlierFacts[key];
    if (was === undefined || was.at > now.at) return [];
    const intermediate = statesBetween.flatMap(({ facts }) => facts[key] ?? []);
    return datedDifferences(was, intermediate, now);
  });
  // Responses arrive in any order, so sorting makes the output stable.
  const sorted = orderBy(
    found,
    ['seen', ({ topic }) => allTopics.findIndex(({ id }) => id === topic), ({ component }) => keyOf(component), 'says'],
    ['desc', 'asc'],
  );
  // Lists all items of one component in one sentence: `node-1 now has rotation a, b`.
  const sentences = mergeDifferences(
    sorted,
    ({ component }) => [keyOf(component)],
    (first, group) => {
      const items = uniq(group.flatMap(({ item }) => item ?? [])).toSorted();
      return { ...first, says: `${first.says} ${joinFirstNames(items)}`.trimEnd(), touches: affectedComponents(group) };
    },
  );
  // Joins the nodes that have the same sentence. Components of other kinds stay separate.
  return mergeDifferences(
    sentences,
    ({ component }) => (isNode(component) ? [] : [keyOf(component)]),
    ({ topic, says, since, seen }, group) => {
      const components = group.map(({ component }) => component);
      const touches = affectedComponents(group).flatMap((touched) => toDeclaredRoutes(touched, after));
      // Names come from the nodes, so line breaks are removed: a name must not forge a line of the report.
      return { topic, components, touches, text: `${subjectOf(components, after)} ${says}`.replace(/\s+/g, ' '), since, seen };
    },
  );
}

/** Returns true if a change concerns one of these suspects. */
export const touchesAny = ({ components, touches }: ClusterChange, suspects: readonly Suspect[]): boolean =>
  suspects.some((suspect) => {
    const isWholeCluster = suspect.factor === 'everything';
    return isWholeCluster || [...components, ...touches].some((component) => keyOf(component) === keyOf(suspect));
  });
