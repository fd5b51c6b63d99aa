import { groupBy, isEqual, orderBy, uniq, uniqBy } from 'es-toolkit';
import type { ClusterChange, Suspect } from '../model/finding.js';
import { listed } from './listed.js';
import type { ClusterState, Fact } from './state.js';
import { type Difference, route } from './topic.js';
import { allTopics } from './topics/registry.js';

const PROPER_NAMES: Readonly<Record<string, string>> = { 'store mysql': 'MySQL', 'store redis': 'Redis', 'entry balancer': 'the balancer' };

const keyOf = ({ factor, level }: Suspect): string => `${factor} ${level}`;

/** Always singular, so that one sentence serves any number of nodes. */
function subjectOf(components: readonly Suspect[], { nodes }: ClusterState): string {
  const names = components.map((one) => (one.factor === 'node' ? one.level : (PROPER_NAMES[keyOf(one)] ?? keyOf(one))));
  if (names.length === 1) return listed(names);
  return isEqual(names.toSorted(), nodes.toSorted()) ? 'every node' : `each of ${listed(names)}`;
}

const differencesOf = (was: Fact, now: Fact): readonly Difference[] =>
  isEqual(was.values, now.values)
    ? []
    : (allTopics.find(({ id }) => id === now.topic)?.compare(was.values, now.values, now.name ?? '') ?? []);

interface Dated extends Difference, Pick<ClusterChange, 'topic' | 'since' | 'seen'> {
  readonly component: Suspect;
}

/** Differences of one fact, each between the last run without it and the next that looked. */
function dated(was: Fact, between: readonly Fact[], now: Fact): readonly Dated[] {
  const differences = differencesOf(was, now);
  if (differences.length === 0) return [];
  const wordsOf = ({ component, says, item }: Difference): string => JSON.stringify([component, says, item]);
  const runs = between.map((fact) => {
    const [done, left] = [differencesOf(was, fact), differencesOf(fact, now)];
    // Measured values are never worded alike twice, and a run with too few of them differs from neither end.
    return { at: fact.at, done: new Set(done.map(wordsOf)), isAsNow: left.length === 0 };
  });
  return differences.map((difference) => {
    const since = runs.findLast(({ done, isAsNow }) => !isAsNow && !done.has(wordsOf(difference)))?.at ?? was.at;
    const seen = runs.find(({ at, done }) => at > since && done.size > 0)?.at ?? now.at;
    return { component: now.component, ...difference, topic: now.topic, since, seen };
  });
}

/** Makes one of all differences of one topic and period that have the same key. */
function merged<T>(
  all: readonly Dated[],
  keyIn: (one: Dated) => readonly string[],
  merge: (first: Dated, group: readonly Dated[]) => T,
): readonly T[] {
  const groups = groupBy(all, (one) => JSON.stringify([one.topic, one.since, one.seen, one.says, ...keyIn(one)]));
  return Object.values(groups).flatMap((group) => (group[0] === undefined ? [] : [merge(group[0], group)]));
}

const touchesOf = (group: readonly Dated[]): readonly Suspect[] =>
  uniqBy(
    group.flatMap(({ touches = [] }) => touches),
    keyOf,
  );

/** Topics name a route by what it calls, findings by its id in the cluster file. */
const asDeclared = (touched: Suspect, { routes }: ClusterState): readonly Suspect[] =>
  touched.factor === 'route' ? routes.filter(({ calls }) => calls === touched.level).map(({ id }) => route(id)) : [touched];

/**
 * What is different in a cluster, newest first. What only one of the two runs saw is no change.
 *
 * @param between runs between the two, in order: they narrow the period of each change
 */
export function changesBetween(before: ClusterState, after: ClusterState, between: readonly ClusterState[] = []): readonly ClusterChange[] {
  const found = Object.entries(after.facts).flatMap(([key, now]) => {
    const was = before.facts[key];
    return was === undefined || was.at > now.at
      ? []
      : dated(
          was,
          between.flatMap(({ facts }) => facts[key] ?? []),
          now,
        );
  });
  // Responses arrive in any order.
  const sorted = orderBy(
    found,
    ['seen', ({ topic }) => allTopics.findIndex(({ id }) => id === topic), ({ component }) => keyOf(component), 'says'],
    ['desc', 'asc'],
  );
  const sentences = merged(
    sorted,
    ({ component }) => [keyOf(component)],
    (first, group) => ({
      ...first,
      says: `${first.says} ${listed(uniq(group.flatMap(({ item }) => item ?? [])).toSorted())}`.trimEnd(),
      touches: touchesOf(group),
    }),
  );
  return merged(
    sentences,
    ({ component }) => (component.factor === 'node' ? [] : [keyOf(component)]),
    ({ topic, says, since, seen }, group) => {
      const components = group.map(({ component }) => component);
      const touches = touchesOf(group).flatMap((one) => asDeclared(one, after));
      // Names come from nodes: none may begin a line of its own.
      return { topic, components, touches, text: `${subjectOf(components, after)} ${says}`.replace(/\s+/g, ' '), since, seen };
    },
  );
}

/** Whether a change concerns one of these suspects. */
export const touchesAny = ({ components, touches }: ClusterChange, suspects: readonly Suspect[]): boolean =>
  suspects.some((suspect) => suspect.factor === 'everything' || [...components, ...touches].some((one) => keyOf(one) === keyOf(suspect)));
