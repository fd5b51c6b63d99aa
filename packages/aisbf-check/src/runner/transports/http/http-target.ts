import type { Cluster, Tls } from '../../../cluster-file/cluster.js';
import { revealHeaders } from '../../../cluster-file/entry-headers.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Destination } from '../../../model/probe-request.js';
import { NeedMissing } from '../tokens.js';
import { type ProxyRoute, proxyRouteTo } from './proxy-route.js';

export interface HttpTarget {
  readonly url: URL;
  readonly origin: string;
  /** The Host header to send, if it differs from the URL. */
  readonly host?: string;
  readonly tls?: Tls;
  readonly route?: ProxyRoute;
  /** The declared headers, with their secrets. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

interface Declared {
  readonly url: string;
  readonly host?: string;
  readonly tls?: Tls;
}

function toHttpTarget({ url, host, tls }: Declared, { proxy }: Cluster): HttpTarget {
  const route = proxyRouteTo(url, host, proxy);
  return {
    url: new URL(url),
    origin: new URL(url).origin,
    ...omitUndefined({ host, tls, route }),
  };
}

/** @throws {NeedMissing} if the destination is not declared, or is a drained node */
export function httpTargetOf(to: Destination, cluster: Cluster): HttpTarget {
  if (to.kind === 'balancer') {
    if (!cluster.entry) throw new NeedMissing('no entry (balancer) is declared');
    return { ...toHttpTarget(cluster.entry, cluster), headers: revealHeaders(cluster.entry) };
  }
  if (to.kind === 'neighbour') {
    const probe = cluster.neighbours.find((neighbour) => neighbour.name === to.name)?.probe;
    if (!probe) throw new NeedMissing(`no probe of the neighbour ${to.name} is declared`);
    return toHttpTarget(probe, cluster);
  }
  const node = cluster.nodes.find((candidate) => candidate.id === to.id);
  if (!node) throw new NeedMissing(`no node ${to.id} is declared`);
  if (node.drain) throw new NeedMissing(`the node ${to.id} is drained`);
  return toHttpTarget(node, cluster);
}

/** Matches a path that can be sent as written: it needs no encoding and has no dot segments. */
const PLAIN_PATH = /^\/(?!\/)[\w\-~%?=&,:@+/]*$/;

/** Appends a path to the target's base path, and returns the encoded path and query. The result can never point to another origin. */
export function pathBelow(target: HttpTarget, path: string): string {
  const basePath = target.url.pathname.replace(/\/$/, '');
  const fullPath = path.startsWith('/') ? `${basePath}${path}` : `${basePath}/${path}`;
  if (PLAIN_PATH.test(fullPath)) return fullPath;
  const { pathname, search } = new URL(`${target.origin}${fullPath}`);
  return `${pathname}${search}`;
}
