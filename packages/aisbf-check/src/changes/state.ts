import { groupBy, isEqual, mapKeys, mapValues } from 'es-toolkit';
import { addressesOf } from '../cluster-file/addresses.js';
import type { RunView } from '../judge/run-view.js';
import { withoutDigests } from '../model/redacted.js';
import type { Sighting } from './topic.js';
import { allTopics } from './topics/registry.js';

/** A sighting with its topic and the start of its run. */
export interface Fact extends Sighting {
  readonly topic: string;
  readonly at: string;
}

/** What is known of a cluster. Plain JSON: a history stores it. */
export interface ClusterState {
  /** By topic, component and name. */
  readonly facts: Readonly<Record<string, Fact>>;
  readonly nodes: readonly string[];
  /** Declared routes, each with the id of the rotation, autoselect or provider that it calls. */
  readonly routes: readonly { readonly id: string; readonly calls: string }[];
}

/** Each run has its own key for digests, so a redacted part says nothing about a change. */
export function comparable({ component, name, values }: Sighting): Sighting {
  const renamed = mapKeys(values, (_, key) => withoutDigests(String(key)));
  return { component, ...(name === undefined ? {} : { name: withoutDigests(name) }), values: mapValues(renamed, withoutDigests) };
}

/** What a run saw of its cluster. */
export function stateOf(view: RunView): ClusterState {
  const { cluster, contract } = view.ctx;
  const { at } = view.record.started;
  // An export has placeholders for names and values, which differ from everything.
  const topics = addressesOf(cluster).length === 0 ? [] : allTopics;
  const all = (view.vantages ?? [view]).flatMap((place) =>
    topics.flatMap((topic) => topic.read(place).map((sighting): Fact => ({ ...comparable(sighting), topic: topic.id, at }))),
  );
  const groups = groupBy(all, ({ topic, component, name = '' }) => JSON.stringify([topic, component.factor, component.level, name]));
  // What differs within one run (by worker, by place) has no value that could change.
  const steady = Object.entries(groups).flatMap(([key, [first, ...others]]) =>
    first !== undefined && others.every(({ values }) => isEqual(values, first.values)) ? [[key, first] as const] : [],
  );
  return {
    facts: Object.fromEntries(steady),
    nodes: cluster.nodes.map(({ id }) => id),
    routes: cluster.routes.map(({ id, model }) => ({ id, calls: contract.parseModel(model)?.id ?? model })),
  };
}

/** What is known after one more run: what it did not see stays, so a node that returns is compared with what it was before it went. */
export function updatedState(known: ClusterState | undefined, latest: ClusterState): ClusterState {
  const facts = new Map(
    Object.entries(known?.facts ?? {}).filter(([, { component }]) => component.factor !== 'node' || latest.nodes.includes(component.level)),
  );
  for (const [key, fact] of Object.entries(latest.facts)) if (fact.at >= (facts.get(key)?.at ?? '')) facts.set(key, fact);
  return { ...latest, facts: Object.fromEntries(facts) };
}
