import type { HttpResponse, Observation, Outcome } from '../../src/model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../src/model/probe-request.js';

/** What a test changes of one stored response; undefined: nothing. It knows nothing of AISBF: the test says what comes back. */
export type Edit = (stored: Observation) => Partial<Pick<Observation, 'outcome' | 'atMs' | 'durationMs'>> | undefined;

/** Which probes an edit is for. */
export type Where = (request: ProbeRequest, stored: Observation) => boolean;

/** HTTP requests; fields that are left out do not matter. */
export interface Requests {
  /** Sent to it directly. */
  readonly node?: string;
  /** Sent to the balancer; with a node's id: and served by that node. */
  readonly balancer?: true | string;
  readonly identity?: string;
  readonly method?: HttpRequest['method'];
  /** Without its query. */
  readonly path?: string | RegExp;
  readonly chat?: boolean;
}

export const httpOf = ({ outcome }: Observation): HttpResponse | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;

export function http({ node, balancer, identity, method, path, chat }: Requests = {}): Where {
  return (request, stored) => {
    if (request.kind !== 'http') return false;
    const { to, bearer } = request;
    const bare = request.path.replace(/\?.*$/, '');
    return (
      (node === undefined || (to.kind === 'node' && to.id === node)) &&
      (balancer === undefined || (to.kind === 'balancer' && (balancer === true || httpOf(stored)?.servedBy?.node === balancer))) &&
      (identity === undefined || (bearer.kind === 'identity' && bearer.id === identity)) &&
      (method === undefined || request.method === method) &&
      (path === undefined || (typeof path === 'string' ? bare === path : path.test(bare))) &&
      (chat === undefined || chat === (request.chat !== undefined))
    );
  };
}

/** Statements whose text matches. */
export const sql =
  (text = /./): Where =>
  (request) =>
    request.kind === 'sql' && text.test(request.sql);

/** These probes come to that instead. */
export const instead =
  (where: Where, outcome: Outcome | ((stored: Observation) => Outcome)): Edit =>
  (stored) =>
    where(stored.question, stored) ? { outcome: typeof outcome === 'function' ? outcome(stored) : outcome } : undefined;

/** The HTTP responses to these probes have other fields. */
export const patched =
  (where: Where, change: (response: HttpResponse, stored: Observation) => Partial<HttpResponse>): Edit =>
  (stored) => {
    const response = httpOf(stored);
    if (response === undefined || !where(stored.question, stored)) return undefined;
    return { outcome: { kind: 'answered', answer: { ...response, ...change(response, stored) } } };
  };

/** These probes take so many milliseconds. */
export const taking =
  (where: Where, durationMs: number): Edit =>
  (stored) =>
    where(stored.question, stored) ? { durationMs } : undefined;
