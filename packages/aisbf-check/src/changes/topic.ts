import type { RunView } from '../judge/run-view.js';
import type { Suspect } from '../model/finding.js';

/** Named values, all as text so that they can be stored and compared. */
export type Values = Readonly<Record<string, string>>;

/** The values that a run saw on one component. There is no sighting for anything that the run did not read. */
export interface Sighting {
  readonly component: Suspect;
  /** Distinguishes several sightings of one topic and component, such as by the name of a provider or variable. */
  readonly name?: string;
  readonly values: Values;
}

/** The values that a run saw on one component, such as the release of a node. */
export interface Fact extends Sighting {
  /** The property that the values describe, such as `release`. */
  readonly topic: string;
  /** The start time of the run. */
  readonly at: string;
}

/** Everything that is known about a cluster, for detecting changes between runs. It is plain JSON, because the history stores it. */
export interface ClusterState {
  /** The key consists of topic, component and name. */
  readonly facts: Readonly<Record<string, Fact>>;
  readonly nodes: readonly string[];
  /** The nodes that come from DNS names. */
  readonly dnsNodes?: readonly { readonly id: string; readonly dns: string; readonly url: string }[];
  /** Declared routes, each with the id of the rotation, autoselect or provider that it calls. */
  readonly routes: readonly { readonly id: string; readonly calls: string }[];
}

export interface Difference {
  /**
   * A sentence without its subject, which is the component: `runs 0.99.92 (was 0.99.87)`. The subject may be `every node`, so a sentence
   * about a node has no negation: `stopped responding`, not `no longer responds`.
   */
  readonly says: string;
  /** An optional end of the sentence. Differences with the same `says` share one line that lists their items: `rejects the token of alice, bob`. */
  readonly item?: string;
  /** The subject of the sentence. The default is the component of the sighting. */
  readonly component?: Suspect;
  /** Other components that the change affects. A finding about one of these components mentions the change. */
  readonly touches?: readonly Suspect[];
}

/** A property of a cluster that can change between runs, such as its release. A topic reads the property and describes a difference. */
export interface Topic {
  /** The id is stored in histories and JSON reports. */
  readonly id: string;
  read(view: RunView): readonly Sighting[];
  /** Describes how 2 unequal values differ. Returns an empty list if the difference does not count as a change. */
  compare(was: Values, now: Values, name: string): readonly Difference[];
}

const componentOfKind =
  (kind: Suspect['factor']) =>
  (id: string): Suspect => ({ factor: kind, level: id });

export const nodeComponent = componentOfKind('node');
export const providerComponent = componentOfKind('provider');
export const identityComponent = componentOfKind('identity');
export const routeComponent = componentOfKind('route');
export const settingComponent = componentOfKind('setting');
export const MYSQL: Suspect = { factor: 'store', level: 'mysql' };
export const REDIS: Suspect = { factor: 'store', level: 'redis' };
export const BALANCER: Suspect = { factor: 'entry', level: 'balancer' };
export const WHOLE_CLUSTER: Suspect = { factor: 'everything', level: '*' };

export const singleSighting = (component: Suspect, value: string | undefined, name = ''): readonly Sighting[] =>
  value === undefined ? [] : [{ component, name, values: { value } }];

export const compareSingleValue =
  (describe: (now: string, was: string, name: string) => Difference | undefined): Topic['compare'] =>
  ({ value: was = '' }, { value: now = '' }, name) => {
    const difference = describe(now, was, name);
    return difference === undefined ? [] : [difference];
  };

export const namesAsValues = (names: readonly string[]): Values => Object.fromEntries(names.map((name) => [name, '']));

/** An entry of a complete listing that was added (`was` is undefined), was removed (`now` is undefined), or changed its value. */
export interface ChangedEntry {
  readonly key: string;
  readonly was: string | undefined;
  readonly now: string | undefined;
}

export function differingEntries(was: Values, now: Values): readonly ChangedEntry[] {
  const [before, after] = [new Map(Object.entries(was)), new Map(Object.entries(now))];
  return [...new Set([...before.keys(), ...after.keys()])]
    .toSorted()
    .map((key) => ({ key, was: before.get(key), now: after.get(key) }))
    .filter((entry) => entry.was !== entry.now);
}

/**
 * Builds the `compare` function for values from {@link namesAsValues}. Its sentences read `has lost rotation quick`.
 * @param noun returns the word for a member of the set (`rotation`), given the name of the sighting
 * @param affectedBy returns the components that an added or removed member affects
 */
export const compareSets =
  (noun: (name: string) => string, affectedBy: (key: string, name: string) => readonly Suspect[] = () => []): Topic['compare'] =>
  (was, now, name) =>
    differingEntries(was, now).map((entry) => ({
      says: `${entry.now === undefined ? 'has lost' : 'now has'} ${noun(name)}`,
      item: entry.key,
      touches: affectedBy(entry.key, name),
    }));

export const compareFields = (was: Values, now: Values): readonly Difference[] =>
  differingEntries(was, now)
    .filter((entry) => entry.was !== undefined && entry.now !== undefined)
    .map((entry) => ({ says: 'has', item: `${entry.key} ${entry.now || 'none'} (was ${entry.was || 'none'})` }));
