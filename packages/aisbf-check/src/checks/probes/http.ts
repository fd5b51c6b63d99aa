import type { Cluster } from '../../cluster-file/cluster.js';
import { requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { oncePer } from '../../model/once.js';
import type { Bearer, Destination, Factors, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';

export const toNode = (id: string): Destination => ({ kind: 'node', id });
export const asIdentity = (id: string): Bearer => ({ kind: 'identity', id });
export const asNobody: Bearer = { kind: 'none' };

/** Factors that follow from where a request goes and whose token it carries. */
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

/**
 * Asked for again in each round and once more when it is judged, a request is the same one: there is a digest in its key, and thousands of
 * them in a large cluster.
 */
const gets = oncePer((_: Cluster) => new Map<string, HttpRequest>());

const wordsOf = (named: Destination | Bearer): string =>
  'id' in named ? `${named.kind} ${named.id}` : 'name' in named ? `${named.kind} ${named.name}` : named.kind;

/** A GET that changes nothing. */
export function getRequest(ctx: CheckContext, options: GetOptions): HttpRequest {
  const { to, bearer, path, nth, fresh, pauseMs } = options;
  const health = path === ctx.contract.endpoints.health.path;
  const known = gets(ctx.cluster);
  const name = `${wordsOf(to)}\n${wordsOf(bearer)}\n${typeof nth} ${nth}\n${fresh} ${pauseMs} ${health}\n${path}`;
  const request = known.get(name);
  if (request !== undefined) return request;
  const needsCache = Object.values(ctx.contract.endpoints).some((endpoint) => endpoint.needsCache === true && endpoint.path === path);
  const made = makeGet(options, { ...(health ? { health } : {}), ...(needsCache ? { needsCache } : {}) });
  known.set(name, made);
  return made;
}

function makeGet({ to, bearer, path, nth, fresh, pauseMs }: GetOptions, marks: Pick<HttpRequest, 'health' | 'needsCache'>): HttpRequest {
  const parts = { to, bearer, method: 'GET' as const, path };
  const extra = { ...omitUndefined({ fresh, nth }) };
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

/** The GET whose refusal tells whether a node knows a token. */
export function tokenProbe(ctx: CheckContext, to: Destination, bearer: Bearer): HttpRequest {
  return getRequest(ctx, { to, bearer, path: ctx.contract.endpoints[ctx.contract.tokenProbe].path });
}

/**
 * A chat with nothing in it: whoever is let in is told what it lacks, before anything is executed. It shows who may chat without a
 * completion, so it is a read.
 */
export function emptyChat(to: Destination, bearer: Bearer, path: string, own: Pick<GetOptions, 'fresh' | 'nth'> = {}): HttpRequest {
  const { nth, ...fresh } = own;
  const parts = { to, bearer, method: 'POST' as const, path, body: {}, ...fresh };
  return { kind: 'http', key: requestKey({ ...parts, ...own }), effect: 'read', factors: factorsOf(to, bearer), ...parts };
}

/**
 * The same with so many bytes that mean nothing: what a chat lacks is told along with its whole body, so this asks for a long response. `nth`
 * tells the second from the first; it goes on a connection of its own.
 */
export function longResponse(to: Destination, bearer: Bearer, path: string, bytes: number, nth?: number): HttpRequest {
  const parts = { to, bearer, method: 'POST' as const, path, body: { padding: 'x'.repeat(bytes) } };
  const fresh = nth === undefined ? {} : { fresh: true };
  const key = requestKey({ ...parts, ...fresh, ...omitUndefined({ nth }) });
  return { kind: 'http', key, effect: 'read', factors: factorsOf(to, bearer), ...parts, ...fresh };
}
