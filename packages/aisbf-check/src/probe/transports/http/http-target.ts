import type { Cluster, Tls } from '../../../cluster-file/cluster.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Destination } from '../../../model/probe-request.js';
import { NeedMissing } from '../tokens.js';
import { type Route, routeTo } from './proxy-route.js';

/** Where a destination is and how it is spoken to. */
export interface HttpTarget {
  readonly url: URL;
  readonly origin: string;
  readonly host?: string;
  readonly tls?: Tls;
  /** Through which proxy; left out: directly. */
  readonly route?: Route;
}

interface Declared {
  readonly url: string;
  readonly host?: string;
  readonly tls?: Tls;
}

function placeAt({ url, host, tls }: Declared, { proxy }: Cluster): HttpTarget {
  const route = routeTo(url, host, proxy);
  return {
    url: new URL(url),
    origin: new URL(url).origin,
    ...omitUndefined({ host, tls, route }),
  };
}

/** @throws {NeedMissing} where the cluster file has no such place, or says to leave it alone */
export function placeOf(to: Destination, cluster: Cluster): HttpTarget {
  if (to.kind === 'balancer') {
    if (!cluster.entry) throw new NeedMissing('no entry (balancer) is declared');
    return placeAt(cluster.entry, cluster);
  }
  if (to.kind === 'neighbour') {
    const probe = cluster.neighbours.find((neighbour) => neighbour.name === to.name)?.probe;
    if (!probe) throw new NeedMissing(`no probe of the neighbour ${to.name} is declared`);
    return placeAt(probe, cluster);
  }
  const node = cluster.nodes.find((candidate) => candidate.id === to.id);
  if (!node) throw new NeedMissing(`no node ${to.id} is declared`);
  if (node.drain) throw new NeedMissing(`the node ${to.id} is drained`);
  return placeAt(node, cluster);
}

/** A path that goes over the wire as it is written: nothing to encode, no step up or down. */
const PLAIN = /^\/(?!\/)[\w\-~%?=&,:@+/]*$/;

/** Path below the place's own, so that a base address with a path works. It is never resolved against another origin. */
export function pathBelow(place: HttpTarget, path: string): string {
  const whole = `${place.url.pathname.replace(/\/$/, '')}${path.startsWith('/') ? '' : '/'}${path}`;
  if (PLAIN.test(whole)) return whole;
  const { pathname, search } = new URL(`${place.origin}${whole}`);
  return `${pathname}${search}`;
}
