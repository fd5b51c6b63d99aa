import type { Cluster } from '../../cluster-file/cluster.js';
import { requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { memoizePerObject } from '../../model/once.js';
import type { Bearer, Destination, Factors, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';

export const toNode = (id: string): Destination => ({ kind: 'node', id });
export const asIdentity = (id: string): Bearer => ({ kind: 'identity', id });
export const asNobody: Bearer = { kind: 'none' };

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
  /** Gives a repetition its own key, so that it is really sent. */
  readonly nth?: number | string;
  /** True sends the request on a new connection. */
  readonly fresh?: boolean;
  /** The delay before the request is sent. */
  readonly pauseMs?: number;
}

/** Caches GET requests. Checks build the same request many times, each key needs a digest, and a large cluster has thousands of them. */
const getRequestCache = memoizePerObject((_: Cluster) => new Map<string, HttpRequest>());

function cacheNameOf(party: Destination | Bearer): string {
  if ('id' in party) return `${party.kind} ${party.id}`;
  return 'name' in party ? `${party.kind} ${party.name}` : party.kind;
}

/** Builds a read-only GET probe. */
export function getRequest(ctx: CheckContext, options: GetOptions): HttpRequest {
  const { to, bearer, path, nth, fresh, pauseMs } = options;
  const isHealthPath = path === ctx.contract.endpoints.health.path;
  const cache = getRequestCache(ctx.cluster);
  // The name covers every option. It includes the type of `nth`, to tell the number 1 from the string '1'.
  const cacheName = `${cacheNameOf(to)}\n${cacheNameOf(bearer)}\n${typeof nth} ${nth}\n${fresh} ${pauseMs} ${isHealthPath}\n${path}`;
  const cached = cache.get(cacheName);
  if (cached !== undefined) return cached;
  // `needsCache` is unrelated to the request cache above. It means that a node needs the cluster's Redis to serve this path.
  const needsCache = Object.values(ctx.contract.endpoints).some((endpoint) => endpoint.needsCache === true && endpoint.path === path);
  const created = buildGetRequest(options, { ...(isHealthPath ? { health: isHealthPath } : {}), ...(needsCache ? { needsCache } : {}) });
  cache.set(cacheName, created);
  return created;
}

function buildGetRequest(
  { to, bearer, path, nth, fresh, pauseMs }: GetOptions,
  endpointFlags: Pick<HttpRequest, 'health' | 'needsCache'>,
): HttpRequest {
  const parts = { to, bearer, method: 'GET' as const, path };
  const keyOptions = omitUndefined({ fresh, nth });
  return {
    kind: 'http',
    key: requestKey({ ...parts, ...keyOptions }),
    effect: 'read',
    factors: factorsOf(to, bearer),
    ...parts,
    ...omitUndefined({ fresh, pauseMs }),
    ...endpointFlags,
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
export function emptyChatRequest(
  to: Destination,
  bearer: Bearer,
  path: string,
  options: Pick<GetOptions, 'fresh' | 'nth'> = {},
): HttpRequest {
  const { nth, ...connectionOptions } = options;
  const parts = { to, bearer, method: 'POST' as const, path, body: {}, ...connectionOptions };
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
