import type { HttpResponse, Observation, Outcome } from '../../src/model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../src/model/probe-request.js';

/** Tests simulate a fault by editing the responses of a stored run. An edit returns the fields to replace, or undefined to keep the response. */
export type Edit = (stored: Observation) => Partial<Pick<Observation, 'outcome' | 'atMs' | 'durationMs'>> | undefined;

/** Selects the probes that an edit applies to. */
export type Where = (request: ProbeRequest, stored: Observation) => boolean;

/** A filter for HTTP requests. An omitted field matches everything. */
export interface Requests {
  /** Matches requests that were sent directly to this node. */
  readonly node?: string;
  /** Matches requests that were sent to the balancer. A node id also requires that this node served them. */
  readonly balancer?: true | string;
  readonly identity?: string;
  readonly method?: HttpRequest['method'];
  /** The query string is ignored. */
  readonly path?: string | RegExp;
  readonly chat?: boolean;
}

export const httpOf = ({ outcome }: Observation): HttpResponse | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;

export function http({ node, balancer, identity, method, path, chat }: Requests = {}): Where {
  return (request, stored) => {
    if (request.kind !== 'http') return false;
    const { to, bearer } = request;
    const pathWithoutQuery = request.path.replace(/\?.*$/, '');
    return (
      (node === undefined || (to.kind === 'node' && to.id === node)) &&
      (balancer === undefined || (to.kind === 'balancer' && (balancer === true || httpOf(stored)?.servedBy?.node === balancer))) &&
      (identity === undefined || (bearer.kind === 'identity' && bearer.id === identity)) &&
      (method === undefined || request.method === method) &&
      (path === undefined || (typeof path === 'string' ? pathWithoutQuery === path : path.test(pathWithoutQuery))) &&
      (chat === undefined || chat === (request.chat !== undefined))
    );
  };
}

/** Selects the SQL statements whose text matches. */
export const sql =
  (text = /./): Where =>
  (request) =>
    request.kind === 'sql' && text.test(request.sql);

/** Replaces the outcome of the selected probes. */
export const instead =
  (where: Where, outcome: Outcome | ((stored: Observation) => Outcome)): Edit =>
  (stored) =>
    where(stored.question, stored) ? { outcome: typeof outcome === 'function' ? outcome(stored) : outcome } : undefined;

/** Replaces fields in the HTTP responses to the selected probes. */
export const patched =
  (where: Where, change: (response: HttpResponse, stored: Observation) => Partial<HttpResponse>): Edit =>
  (stored) => {
    const response = httpOf(stored);
    if (response === undefined || !where(stored.question, stored)) return undefined;
    return { outcome: { kind: 'answered', answer: { ...response, ...change(response, stored) } } };
  };

/** Sets the duration of the selected probes. */
export const taking =
  (where: Where, durationMs: number): Edit =>
  (stored) =>
    where(stored.question, stored) ? { durationMs } : undefined;
