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
 * Returns the order in which this process lists a route's HTTP methods. Real AISBF keeps them in a Python set, so each process has its
 * own random order. With a random order, two nodes of a test cluster could look like one process by chance. So the fake derives the order
 * from its IP addresses, port and worker id.
 */
export function methodOrder(methods: readonly string[], port: number): readonly string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.filter(({ family }) => family === 'IPv4'));
  // Containers on one network differ in the last octet. Adding the other octets could give two containers the same sum.
  const lastOctets = addresses.map(({ address }) => Number(address.split('.').at(-1)));
  const processNumber = lastOctets.reduce((sum, octet) => sum + octet, port + (cluster.worker?.id ?? 0));
  return nthPermutation(methods, processNumber);
}
