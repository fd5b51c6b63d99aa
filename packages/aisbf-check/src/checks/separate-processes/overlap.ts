// Each AISBF process lists its 5 allowed HTTP methods in a random but fixed order, so an order serves as the fingerprint of a process.

/** The number of orders in which 5 methods can be listed. */
const POSSIBLE_ORDERS = 120;

/** Orders that two nodes have in common count as evidence only if the probability of a coincidence is at most this. */
const MAX_CHANCE = 0.005;

/** Returns the binomial coefficient: the number of ways to choose `chosen` of `items`. */
const combinations = (items: number, chosen: number): number => (chosen === 0 ? 1 : (items / chosen) * combinations(items - 1, chosen - 1));

/**
 * Finds the other nodes whose processes also seem to respond at the address of `node`, as they do at a balancer's address. Separate processes
 * draw the same order by chance, and more often in a large cluster, so the list is empty unless chance is an unlikely reason.
 */
export function nodesSharingProcesses(node: string, ordersByNode: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const orders = ordersByNode.get(node) ?? [];
  const others = [...ordersByNode].filter(([other]) => other !== node);
  const elsewhere = new Set(others.flatMap(([, theirs]) => theirs));
  const common = orders.filter((order) => elsewhere.has(order)).length;
  // An upper bound of the probability that one node shares this many orders with the others by coincidence.
  const chancePerNode =
    (combinations(orders.length, common) * combinations(elsewhere.size, common)) / combinations(POSSIBLE_ORDERS, common);
  if (ordersByNode.size * chancePerNode > MAX_CHANCE) return [];
  return others.filter(([, theirs]) => theirs.some((order) => orders.includes(order))).map(([other]) => other);
}
