import type { Cluster } from '../../cluster-file/cluster.js';
import { requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { oncePer } from '../../model/once.js';
import type { Bearer, Destination, Factors, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';

export const toNode = (id: string): Destination => ({ kind: 'node', id });
export const asIdentity = (id: string): Bearer => ({ kind: 'identity', id });
export const asNobody: Bearer = { kind: 'none' };

/** Returns the factors of a request: the attributes (node, identity and so on) with which the diagnosis correlates failures. */
export function factorsOf(to: Destination, bearer: Bearer): Factors {
  return {
    ...(to.kind === 'node' ? { node: to.id, entry: 'direct' as const } : {}),
    ...(to.kind === 'balancer' ? { entry: 'balancer' as const } : {}),
    ...(to.kind === 'neighbour' ? { environment: to.name } : {}),
    ...(bearer.kind === 'identity' ? { identity: bearer.id } : {}),
  };
}

export interface GetOptions {
  readonly to: Destination;
  readonly bearer: Bearer;
  readonly path: string;
  readonly nth?: number | string;
  readonly fresh?: boolean;
  /** See {@link HttpRequest.pauseMs}. */
  readonly pauseMs?: number;
}

/** Caches GET requests. Checks build the same request many times, each key needs a digest, and a large cluster has thousands of them. */
const getRequestCache = oncePer((_: Cluster) => new Map<string, HttpRequest>());

const cacheNameOf = (named: Destination | Bearer): string =>
  'id' in named ? `${named.kind} ${named.id}` : 'name' in named ? `${named.kind} ${named.name}` : named.kind;

/** Builds a read-only GET probe. */
export function getRequest(ctx: CheckContext, options: GetOptions): HttpRequest {
  const { to, bearer, path, nth, fresh, pauseMs } = options;
  const health = path === ctx.contract.endpoints.health.path;
  const cache = getRequestCache(ctx.cluster);
  const name = `${cacheNameOf(to)}\n${cacheNameOf(bearer)}\n${typeof nth} ${nth}\n${fresh} ${pauseMs} ${health}\n${path}`;
  const cached = cache.get(name);
  if (cached !== undefined) return cached;
  const needsCache = Object.values(ctx.contract.endpoints).some((endpoint) => endpoint.needsCache === true && endpoint.path === path);
  const created = makeGet(options, { ...(health ? { health } : {}), ...(needsCache ? { needsCache } : {}) });
  cache.set(name, created);
  return created;
}

function makeGet({ to, bearer, path, nth, fresh, pauseMs }: GetOptions, marks: Pick<HttpRequest, 'health' | 'needsCache'>): HttpRequest {
  const parts = { to, bearer, method: 'GET' as const, path };
  const extra = omitUndefined({ fresh, nth });
  return {
    kind: 'http',
    key: requestKey({ ...parts, ...extra }),
    effect: 'read',
    factors: factorsOf(to, bearer),
    ...parts,
    ...omitUndefined({ fresh, pauseMs }),
    ...marks,
  };
}

/** Builds the GET whose response shows whether a node knows a token. */
export function tokenProbe(ctx: CheckContext, to: Destination, bearer: Bearer): HttpRequest {
  return getRequest(ctx, { to, bearer, path: ctx.contract.endpoints[ctx.contract.tokenProbe].path });
}

/**
 * Builds a chat with an empty body. A node answers an authorized caller with a validation error before it calls any provider. That shows who
 * may chat without spending a completion, so it counts as a read.
 */
export function emptyChat(to: Destination, bearer: Bearer, path: string, options: Pick<GetOptions, 'fresh' | 'nth'> = {}): HttpRequest {
  const { nth, ...fresh } = options;
  const parts = { to, bearer, method: 'POST' as const, path, body: {}, ...fresh };
  return { kind: 'http', key: requestKey({ ...parts, ...options }), effect: 'read', factors: factorsOf(to, bearer), ...parts };
}

/**
 * Builds an invalid chat with `bytes` of padding. The node's validation error repeats the whole body, so the response is long.
 * @param nth marks a repetition, which uses a new connection
 */
export function longResponseRequest(to: Destination, bearer: Bearer, path: string, bytes: number, nth?: number): HttpRequest {
  const parts = { to, bearer, method: 'POST' as const, path, body: { padding: 'x'.repeat(bytes) } };
  const fresh = nth === undefined ? {} : { fresh: true };
  const key = requestKey({ ...parts, ...fresh, ...omitUndefined({ nth }) });
  return { kind: 'http', key, effect: 'read', factors: factorsOf(to, bearer), ...parts, ...fresh };
}
