/** Five methods can be listed in 120 orders. */
const POSSIBLE_ORDERS = 120;

/** An overlap counts if at most this share of healthy clusters would show one by chance. */
const MAX_CHANCE = 0.005;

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
  const chancePerNode =
    (combinations(orders.length, common) * combinations(elsewhere.size, common)) / combinations(POSSIBLE_ORDERS, common);
  if (ordersByNode.size * chancePerNode > MAX_CHANCE) return [];
  return others.filter(([, theirs]) => theirs.some((order) => orders.includes(order))).map(([other]) => other);
}
