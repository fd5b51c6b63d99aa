import { groupBy, isEqual } from 'es-toolkit';
import type { ClusterState, Fact } from './topic.js';

/** These topics describe a process, and not the place of a node in the cluster. A new node does not continue them. */
const TOPICS_OF_ONE_PROCESS: readonly string[] = ['process'];

export const factKey = ({ topic, component: { factor, level }, name = '' }: Fact): string => JSON.stringify([topic, factor, level, name]);

const nodeOf = ({ component: { factor, level } }: Fact): string => (factor === 'node' ? level : '');

const movedTo = (id: string, fact: Fact): Fact => ({ ...fact, component: { factor: 'node', level: id } });

/** Maps the ids of an earlier state to those of a later one. A node is paired with its own address, or else with the most similar new node. */
function pairsOf(earlier: ClusterState, later: ClusterState): ReadonlyMap<string, string> {
  const factsByNode = groupBy(Object.values(earlier.facts), nodeOf);
  const equalFacts = (from: string, to: string): number =>
    (factsByNode[from] ?? []).filter((fact) => isEqual(later.facts[factKey(movedTo(to, fact))]?.values, fact.values)).length;
  const candidates = (earlier.dnsNodes ?? []).flatMap((from) =>
    (later.dnsNodes ?? []).filter(({ dns }) => dns === from.dns).map((to) => ({ from, to })),
  );
  const pairs = new Map(candidates.filter(({ from, to }) => from.url === to.url).map(({ from, to }) => [from.id, to.id]));
  const taken = new Set(pairs.values());
  const isOpen = ({ from, to }: (typeof candidates)[number]): boolean => !pairs.has(from.id) && !taken.has(to.id);
  const scored = candidates.filter(isOpen).map((pair) => ({ ...pair, score: equalFacts(pair.from.id, pair.to.id) }));
  for (const pair of scored.toSorted((a, b) => b.score - a.score)) {
    if (!isOpen(pair)) continue;
    pairs.set(pair.from.id, pair.to.id);
    taken.add(pair.to.id);
  }
  return pairs;
}

/** Gives the nodes of DNS names the ids that they have in a later state. Their ids are positions, which a rollout shuffles. */
export function withIdsOf(later: ClusterState, earlier: ClusterState): ClusterState {
  const { dnsNodes } = earlier;
  if (dnsNodes === undefined || isEqual(dnsNodes, later.dnsNodes)) return earlier;
  const pairs = pairsOf(earlier, later);
  const facts = Object.values(earlier.facts).flatMap((fact) => {
    const node = dnsNodes.find(({ id }) => id === nodeOf(fact));
    if (node === undefined) return [fact];
    const successor = later.dnsNodes?.find(({ id }) => id === pairs.get(node.id));
    if (successor === undefined || (successor.url !== node.url && TOPICS_OF_ONE_PROCESS.includes(fact.topic))) return [];
    return [movedTo(successor.id, fact)];
  });
  return { ...earlier, facts: Object.fromEntries(facts.map((fact) => [factKey(fact), fact])) };
}
