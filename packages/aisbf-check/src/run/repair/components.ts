import { basename, normalize } from 'node:path';
import { differenceBy, intersectionBy, isEqual, xorBy } from 'es-toolkit';
import { addressesOf, addressWithHost } from '../../cluster-file/addresses.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { DEFAULT_CLUSTER_FILE } from '../../cluster-file/find-cluster-file.js';
import { withForwardSlashes } from '../../model/paths.js';

export interface DeclaredNode {
  readonly id: string;
  readonly address: string;
  /** The id of the DNS name that has this node's address. */
  readonly dns?: string | undefined;
  /** The least number of addresses, if this is a DNS name. */
  readonly count?: number | undefined;
}

/** The components of a cluster file, in a form that recognises a component after its id has changed. */
export interface Components {
  readonly file: string;
  readonly pathDigest?: string | undefined;
  readonly addresses: readonly string[];
  /** The list includes drained nodes, and each DNS name beside its nodes. */
  readonly nodes: readonly DeclaredNode[];
  /** The account is the username, or the variable of a global token. */
  readonly identities: readonly { readonly id: string; readonly account: string }[];
  readonly shared: readonly (typeof SHARED)[number][];
}

const SHARED = ['entry', 'mysql', 'redis'] as const;

export function componentsOf(cluster: Cluster): Components {
  const { file = DEFAULT_CLUSTER_FILE, nodes, dns = [], identities, dashboards = [] } = cluster;
  return {
    file: withForwardSlashes(normalize(file)),
    pathDigest: cluster.pathDigest,
    addresses: addressesOf(cluster),
    nodes: [
      ...nodes.map((node) => ({ id: node.id, address: addressWithHost(node), dns: node.dns })),
      ...dns.map((name) => ({ id: name.id, address: addressWithHost(name), count: name.count })),
    ],
    identities: [
      ...identities.map(({ id, username, token }) => ({ id, account: username ?? String(token) })),
      ...dashboards.map(({ id, username }) => ({ id, account: username })),
    ],
    shared: SHARED.filter((key) => cluster[key] !== undefined),
  };
}

const POSITIONAL_ID = /^(node-|n)\d+$/;

const writtenNodes = ({ nodes }: Components): readonly DeclaredNode[] => nodes.filter(({ dns }) => dns === undefined);

function keepsItsNodes(before: readonly DeclaredNode[], after: readonly DeclaredNode[]): boolean {
  const lost = differenceBy(before, after, ({ address }) => address);
  const kept = before.length - lost.length;
  const isNumbered = before.some(({ id }) => POSITIONAL_ID.test(id));
  const hasOneNewAddress = intersectionBy(lost, after, ({ id }) => id).length === 1;
  // A file that only has more or fewer nodes may be another project's.
  if (xorBy(before, after, ({ id }) => id).length > 0) return hasOneNewAddress && !isNumbered && kept >= 2;
  // A shared balancer proves nothing, because blue and green have the same one. So a node must stay.
  return lost.length === 0 || (hasOneNewAddress && kept >= 1);
}

/** A CI workspace or a release folder can change the path with each run. */
const isMovedFile = (earlier: Components, later: Components): boolean =>
  basename(earlier.file) === basename(later.file) &&
  isEqual(earlier.identities, later.identities) &&
  keepsItsNodes(writtenNodes(earlier), writtenNodes(later));

export function isSameFile(earlier: Components, later: Components): boolean {
  // The records of earlier versions have only the path as it was typed.
  const key = earlier.pathDigest && later.pathDigest ? 'pathDigest' : 'file';
  return earlier[key] === later[key] || isMovedFile(earlier, later);
}
