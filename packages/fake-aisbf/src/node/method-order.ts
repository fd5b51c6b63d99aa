import cluster from 'node:cluster';
import { networkInterfaces } from 'node:os';

/** The nth order of the items; numbers beyond the last order begin anew. */
export function inOrder(items: readonly string[], nth: number): readonly string[] {
  const [first, ...others] = items;
  if (first === undefined) return [];
  const at = nth % items.length;
  return inOrder(others, Math.floor(nth / items.length)).toSpliced(at, 0, first);
}

/**
 * A released node keeps the methods of a route in a set, so each process lists them in an order that it draws when it starts. Two of 120
 * would draw the same now and then; the nodes of a lab must not, so here the order follows from where the node listens, and which worker it is.
 */
export function methodOrder(methods: readonly string[], port: number): readonly string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.filter(({ family }) => family === 'IPv4'));
  // Host numbers only: containers differ in that of the network which they share, and numbers of their own networks could cancel that out.
  const numbers = addresses.map(({ address }) => Number(address.split('.').at(-1)));
  return inOrder(
    methods,
    numbers.reduce((sum, number) => sum + number, port + (cluster.worker?.id ?? 0)),
  );
}
