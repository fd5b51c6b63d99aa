import { isIP } from 'node:net';
import { hostOf } from '../../cluster-file/dns-names.js';
import type { EnteredNode } from './node-list.js';

const areValidUniqueIds = (names: readonly (string | undefined)[]): names is readonly string[] =>
  names.every((name) => name !== undefined && /^[\w.-]+$/.test(name)) && new Set(names).size === names.length;

function firstHostLabel(url: string): string | undefined {
  const host = hostOf(url);
  return isIP(host) === 0 && host !== 'localhost' ? host.split('.')[0] : undefined;
}

/**
 * Proposes an id for each node of a new cluster file. An id that the user entered is kept.
 * The other ids come from the first source that gives every node a valid, unique id:
 * 1. the names that the load balancer uses for the nodes
 * 2. the first labels of the host names
 * 3. `n1`, `n2`, ...
 */
export function proposeIds(nodes: readonly EnteredNode[], balancerNameByUrl: ReadonlyMap<string, string>): readonly string[] {
  const balancerNames = nodes.map(({ url }) => {
    const name = balancerNameByUrl.get(url);
    // Only a plain word is usable. An address such as `10.0.0.1:17765` is not.
    return name !== undefined && /^[A-Za-z][\w-]*$/.test(name) ? name : undefined;
  });
  const labels = nodes.map(({ url }) => firstHostLabel(url));
  const numberedIds = nodes.map((_, index) => `n${index + 1}`);
  const chosen = [balancerNames, labels].find(areValidUniqueIds) ?? numberedIds;
  const ids = nodes.map(({ id }, index) => id ?? chosen[index] ?? `n${index + 1}`);
  // An entered id may clash with the id proposed for another node.
  return areValidUniqueIds(ids) ? ids : nodes.map(({ id }, index) => id ?? `node-${index + 1}`);
}
