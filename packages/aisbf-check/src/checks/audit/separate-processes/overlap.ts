/** The number of orders in which 5 methods can be listed. */
const POSSIBLE_ORDERS = 120;

/** Orders that two nodes have in common count as evidence only if the probability of a coincidence is at most this. */
const MAX_CHANCE = 0.005;

/** Returns the binomial coefficient: the number of ways to choose `chosen` of `items`. */
const combinations = (items: number, chosen: number): number => (chosen === 0 ? 1 : (items / chosen) * combinations(items - 1, chosen - 1));

/**
 * Finds the other nodes whose processes also seem to respond at the address of `node`. That happens if the address belongs to a balancer.
 * Separate processes can have the same order by chance, especially in a large cluster. The list is empty if chance is a plausible reason.
 */
export function nodesSharingProcesses(node: string, ordersByNode: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const orders = ordersByNode.get(node) ?? [];
  const otherNodes = [...ordersByNode].filter(([other]) => other !== node);
  const ordersOfOtherNodes = new Set(otherNodes.flatMap(([, theirs]) => theirs));
  const commonCount = orders.filter((order) => ordersOfOtherNodes.has(order)).length;
  // An upper bound of the probability that one node shares this many orders with the others by coincidence.
  const chancePerNode =
    (combinations(orders.length, commonCount) * combinations(ordersOfOtherNodes.size, commonCount)) /
    combinations(POSSIBLE_ORDERS, commonCount);
  if (ordersByNode.size * chancePerNode > MAX_CHANCE) return [];
  return otherNodes.filter(([, theirs]) => theirs.some((order) => orders.includes(order))).map(([other]) => other);
}
