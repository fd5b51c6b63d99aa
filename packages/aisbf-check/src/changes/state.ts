import { groupBy, isEqual, mapKeys, mapValues } from 'es-toolkit';
import { addressesOf } from '../cluster-file/addresses.js';
import { routesOf } from '../engine/declared-routes.js';
import type { RunView } from '../judge/run-view.js';
import { withoutDigests } from '../model/redacted.js';
import { factKey, withIdsOf } from './pair-nodes.js';
import type { ClusterState, Fact, Sighting } from './topic.js';
import { allTopics } from './topics/registry.js';

export type { ClusterState, Fact };

/** Removes the hashes that stand in for redacted secrets. The hashes differ in each run, so they would always look like a change. */
export function withoutSecretDigests({ component, name, values }: Sighting): Sighting {
  const renamed = mapKeys(values, (_, key) => withoutDigests(String(key)));
  return { component, ...(name === undefined ? {} : { name: withoutDigests(name) }), values: mapValues(renamed, withoutDigests) };
}

export function stateOf(view: RunView): ClusterState {
  const { cluster, contract } = view.ctx;
  const { at } = view.record.started;
  // A record that was exported for sharing has no addresses. Its names and values are placeholders, which would all look like changes.
  const topics = addressesOf(cluster).length === 0 ? [] : allTopics;
  const views = view.vantages ?? [view];
  const allFacts = views.flatMap((machineView) =>
    topics.flatMap((topic) =>
      topic.read(machineView).map((sighting): Fact => ({ ...withoutSecretDigests(sighting), topic: topic.id, at })),
    ),
  );
  const groups = groupBy(allFacts, factKey);
  // A fact that varies within one run (by worker or probing machine) is dropped, because it has no single value to compare.
  const steady = Object.entries(groups).flatMap(([key, [first, ...others]]) => {
    const isSteady = first !== undefined && others.every(({ values }) => isEqual(values, first.values));
    return isSteady ? [[key, first] as const] : [];
  });
  return {
    facts: Object.fromEntries(steady),
    nodes: cluster.nodes.map(({ id }) => id),
    ...(cluster.dns && { dnsNodes: cluster.nodes.flatMap(({ id, dns, url }) => (dns === undefined ? [] : [{ id, dns, url }])) }),
    routes: routesOf(view.ctx).map(({ id, model }) => ({ id, calls: contract.parseModel(model)?.id ?? model })),
  };
}

/** Adds a run to the known state. Facts that the run did not see are kept, so a node that comes back is compared with its state before the outage. */
export function updatedState(known: ClusterState | undefined, latest: ClusterState): ClusterState {
  const isOfRemovedNode = ({ component: { factor, level } }: Fact): boolean => factor === 'node' && !latest.nodes.includes(level);
  const knownFacts = known === undefined ? {} : withIdsOf(latest, known).facts;
  const facts = new Map(Object.entries(knownFacts).filter(([, fact]) => !isOfRemovedNode(fact)));
  for (const [key, fact] of Object.entries(latest.facts)) {
    const knownAt = facts.get(key)?.at;
    if (knownAt === undefined || fact.at >= knownAt) facts.set(key, fact);
  }
  return { ...latest, facts: Object.fromEntries(facts) };
}
