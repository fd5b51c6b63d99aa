import { requestKey } from '../../src/model/key.js';
import type { Bearer, ChatHarm, Destination, HttpRequest } from '../../src/model/probe-request.js';

export const OPS: Bearer = { kind: 'identity', id: 'ops' };
export const node = (id: string): Destination => ({ kind: 'node', id });

export function get(to: Destination, path: string, changes: Partial<HttpRequest> = {}): HttpRequest {
  const parts = { to, bearer: changes.bearer ?? OPS, method: 'GET' as const, path };
  return { kind: 'http', key: requestKey(parts), effect: 'read', factors: {}, ...parts, ...changes };
}

/** Builds a chat request that may reach these providers. Requests with different `nth` are separate probes. */
export function chat(
  to: Destination,
  kind: ChatHarm['kind'],
  providers: readonly string[] | undefined,
  nth: number | string = 0,
  lateAfterMs?: number,
): HttpRequest {
  const body = { model: `${kind}/${providers?.join('+')}`, messages: [{ role: 'user', content: `hello ${nth}` }] };
  const parts = { to, bearer: OPS, method: 'POST' as const, path: '/api/v1/chat/completions', body };
  const harm: ChatHarm = { kind, providers, ...(lateAfterMs === undefined ? {} : { lateAfterMs }) };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'spends', factors: {}, ...parts, chat: harm };
}

/** Builds a chat that the runner repeats if its response takes longer than `lateAfterMs`. */
export function lookedAtTwice(to: Destination, providers: readonly string[], nth: number | string, lateAfterMs: number): HttpRequest {
  const first = chat(to, 'direct', providers, nth, lateAfterMs);
  const { key, body } = chat(to, 'direct', providers, `${nth}, again`, lateAfterMs);
  return { ...first, chat: { kind: 'direct', providers, lateAfterMs, again: { key, body } } };
}

/** The body of a valid chat response. */
export const completion = {
  id: 'chatcmpl-1',
  object: 'chat.completion',
  created: 1,
  model: 'm',
  choices: [{ index: 0, message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }],
  usage: { prompt_tokens: 1, completion_tokens: 1, total_tokens: 2 },
};
