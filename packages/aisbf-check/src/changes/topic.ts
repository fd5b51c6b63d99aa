import type { RunView } from '../judge/run-view.js';
import type { Suspect } from '../model/finding.js';

export type Values = Readonly<Record<string, string>>;

/** What a run saw of one component. What it did not look at has no sighting. */
export interface Sighting {
  readonly component: Suspect;
  /** Tells several of one topic and component apart: a provider, a variable. */
  readonly name?: string;
  readonly values: Values;
}

/** A difference between two sightings. */
export interface Difference {
  /** A sentence without its subject, which is the component: `runs 0.99.92 (was 0.99.87)`. */
  readonly says: string;
  /** Ends the sentence. Differences that differ only in this are one line: `rejects the token of` alice, bob. */
  readonly item?: string;
  /** Left out: that of the sighting. */
  readonly component?: Suspect;
  readonly touches?: readonly Suspect[];
}

/** One property of a cluster: where a run shows it, and how a difference is worded. */
export interface Topic {
  /** Stored in histories and documents. */
  readonly id: string;
  read(view: RunView): readonly Sighting[];
  /** Called only if the values differ. Empty: the difference is no change. */
  compare(was: Values, now: Values, name: string): readonly Difference[];
}

const named =
  (factor: Suspect['factor']) =>
  (level: string): Suspect => ({ factor, level });

export const node = named('node');
export const provider = named('provider');
export const identity = named('identity');
export const route = named('route');
export const setting = named('setting');
export const MYSQL: Suspect = { factor: 'store', level: 'mysql' };
export const REDIS: Suspect = { factor: 'store', level: 'redis' };
export const BALANCER: Suspect = { factor: 'entry', level: 'balancer' };
export const EVERYTHING: Suspect = { factor: 'everything', level: '*' };

/** A sighting of one value; none if it is undefined. */
export const single = (component: Suspect, value: string | undefined, name = ''): readonly Sighting[] =>
  value === undefined ? [] : [{ component, name, values: { value } }];

/** Compares what {@link single} made. */
export const bySingle =
  (describe: (now: string, was: string, name: string) => Difference | undefined): Topic['compare'] =>
  ({ value: was = '' }, { value: now = '' }, name) =>
    [describe(now, was, name) ?? []].flat();

/** Names without values. */
export const setOf = (names: readonly string[]): Values => Object.fromEntries(names.map((name) => [name, '']));

/** An entry of a complete listing that came (`was` is undefined), went (`now` is), or has another value. */
export interface Entry {
  readonly key: string;
  readonly was: string | undefined;
  readonly now: string | undefined;
}

export function differingEntries(was: Values, now: Values): readonly Entry[] {
  const [before, after] = [new Map(Object.entries(was)), new Map(Object.entries(now))];
  return [...new Set([...before.keys(), ...after.keys()])]
    .toSorted()
    .map((key) => ({ key, was: before.get(key), now: after.get(key) }))
    .filter((entry) => entry.was !== entry.now);
}

/** Compares what {@link setOf} made: `no longer has rotation quick`. */
export const bySet =
  (noun: (name: string) => string, touches: (key: string, name: string) => readonly Suspect[] = () => []): Topic['compare'] =>
  (was, now, name) =>
    differingEntries(was, now).map((entry) => ({
      says: `${entry.now === undefined ? 'no longer' : 'now'} has ${noun(name)}`,
      item: entry.key,
      touches: touches(entry.key, name),
    }));

/** `has read_only ON (was OFF)`, for each field that both runs read. */
export const byFields = (was: Values, now: Values): readonly Difference[] =>
  differingEntries(was, now).flatMap((entry) =>
    entry.was === undefined || entry.now === undefined
      ? []
      : { says: 'has', item: `${entry.key} ${entry.now || 'none'} (was ${entry.was || 'none'})` },
  );
