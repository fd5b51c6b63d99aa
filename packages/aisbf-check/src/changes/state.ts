import { groupBy, isEqual, mapKeys, mapValues } from 'es-toolkit';
import { addressesOf } from '../cluster-file/addresses.js';
import type { RunView } from '../judge/run-view.js';
import { withoutDigests } from '../model/redacted.js';
import type { Sighting } from './topic.js';
import { allTopics } from './topics/registry.js';

/** The values that a run saw on one component (a `Sighting`), with their topic, such as `release`, and the start time of the run (`at`). */
export interface Fact extends Sighting {
  readonly topic: string;
  readonly at: string;
}

/** Everything that is known about a cluster, for detecting changes between runs. It is plain JSON, because the history stores it. */
export interface ClusterState {
  /** The key consists of topic, component and name. */
  readonly facts: Readonly<Record<string, Fact>>;
  readonly nodes: readonly string[];
  /** Declared routes, each with the id of the rotation, autoselect or provider that it calls. */
  readonly routes: readonly { readonly id: string; readonly calls: string }[];
}

/** Removes the digests of redacted secrets. Each run hashes with its own key, so they would always look like a change. */
export function withoutSecretDigests({ component, name, values }: Sighting): Sighting {
  const renamed = mapKeys(values, (_, key) => withoutDigests(String(key)));
  return { component, ...(name === undefined ? {} : { name: withoutDigests(name) }), values: mapValues(renamed, withoutDigests) };
}

/** Extracts the state of a cluster from the responses of one run. */
export function stateOf(view: RunView): ClusterState {
  const { cluster, contract } = view.ctx;
  const { at } = view.record.started;
  // An exported record has no addresses. Its names and values are placeholders, which would all look like changes.
  const topics = addressesOf(cluster).length === 0 ? [] : allTopics;
  // A run that probed from several machines has one view for each of them.
  const views = view.vantages ?? [view];
  const all = views.flatMap((machineView) =>
    topics.flatMap((topic) =>
      topic.read(machineView).map((sighting): Fact => ({ ...withoutSecretDigests(sighting), topic: topic.id, at })),
    ),
  );
  const groups = groupBy(all, ({ topic, component: { factor: kind, level: id }, name = '' }) => JSON.stringify([topic, kind, id, name]));
  // A fact that varies within one run (by worker or probing machine) is dropped, because it has no single value to compare.
  const steady = Object.entries(groups).flatMap(([key, [first, ...others]]) => {
    const isSteady = first !== undefined && others.every(({ values }) => isEqual(values, first.values));
    return isSteady ? [[key, first] as const] : [];
  });
  return {
    facts: Object.fromEntries(steady),
    nodes: cluster.nodes.map(({ id }) => id),
    routes: cluster.routes.map(({ id, model }) => ({ id, calls: contract.parseModel(model)?.id ?? model })),
  };
}

/** Adds a run to the known state. Facts that the run did not see are kept, so a node that comes back is compared with its state before the outage. */
export function updatedState(known: ClusterState | undefined, latest: ClusterState): ClusterState {
  const isOfRemovedNode = ({ component: { factor: kind, level: id } }: Fact): boolean => kind === 'node' && !latest.nodes.includes(id);
  const facts = new Map(Object.entries(known?.facts ?? {}).filter(([, fact]) => !isOfRemovedNode(fact)));
  for (const [key, fact] of Object.entries(latest.facts)) {
    const knownAt = facts.get(key)?.at;
    if (knownAt === undefined || fact.at >= knownAt) facts.set(key, fact);
  }
  return { ...latest, facts: Object.fromEntries(facts) };
}
