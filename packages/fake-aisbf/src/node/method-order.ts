import cluster from 'node:cluster';
import { networkInterfaces } from 'node:os';

/** Returns the nth permutation of the items. `nth` wraps around after the last permutation. */
export function nthPermutation(items: readonly string[], nth: number): readonly string[] {
  const [first, ...others] = items;
  if (first === undefined) return [];
  const position = nth % items.length;
  return nthPermutation(others, Math.floor(nth / items.length)).toSpliced(position, 0, first);
}

/**
 * Returns the order in which this process lists a route's HTTP methods. A released node keeps them in a Python set, so each process has a
 * random order. Two nodes could get the same of the 120 orders by chance, which must not happen in a test cluster, so the fake derives
 * the order from its addresses, port and worker id.
 */
export function methodOrder(methods: readonly string[], port: number): readonly string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.filter(({ family }) => family === 'IPv4'));
  // Only the last octet is used. Containers differ in it on their shared network, and the other octets could cancel that difference out.
  const lastOctets = addresses.map(({ address }) => Number(address.split('.').at(-1)));
  return nthPermutation(
    methods,
    lastOctets.reduce((sum, number) => sum + number, port + (cluster.worker?.id ?? 0)),
  );
}
