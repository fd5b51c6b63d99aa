import type { ResponseView } from '../../contracts/contract.js';
import { clientRateLimitSchema } from '../../contracts/schemas.js';
import { destinationName } from '../../model/key.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';

import { fail, needMissing, notEvaluated, unknown } from './results.js';

const who = (request: ProbeRequest): string => {
  if (request.kind === 'http' || request.kind === 'tls')
    return request.to.kind === 'balancer' ? 'the balancer' : destinationName(request.to);
  return request.kind === 'sql' ? 'MySQL' : request.kind === 'redis' ? 'Redis' : 'a store';
};

/** What is wrong with the account of the cluster file; none of it is the store's fault. */
const ACCESS: Partial<Record<ErrorClass, string>> = {
  'store-rejected': 'rejects the credentials',
  'store-denied': 'denies permission to the account',
  'store-tls': 'cannot be reached with these TLS settings',
  'store-unknown-database': 'has no such database',
};
const HOW: Partial<Record<ErrorClass, string>> = {
  'store-refused': 'is unreachable',
  'store-timeout': 'timed out',
  'store-unready': 'rejects commands',
  'store-connection-limit': 'accepts no more connections',
};
/** It is there and refuses this statement alone. */
const QUERY_FAILED: ReadonlySet<ErrorClass> = new Set<ErrorClass>(['store-error', 'store-locked', 'store-read-only']);

/** What to say of a store that gave no answer: how it failed, and by which key of the cluster file it was reached. */
function storeResult(outcome: Extract<Outcome, { kind: 'unanswered' }>, named: string, evidence: readonly string[]): ProbeResult {
  const { class: errorClass, message, setting } = outcome;
  const store = setting?.startsWith('mysql') === true ? 'MySQL' : setting?.startsWith('redis') === true ? 'Redis' : named;
  const data = { class: errorClass, message, ...omitUndefined({ setting }) };
  const access = ACCESS[errorClass];
  if (access !== undefined)
    return unknown('store-access', `${store} ${access}${setting === undefined ? '' : ` in ${setting}`}: ${message}`, evidence, data);
  if (QUERY_FAILED.has(errorClass)) return unknown('query-failed', `${store} failed the query: ${message}`, evidence, data);
  return unknown('store-unreachable', `${store} ${HOW[errorClass] ?? `did not respond (${errorClass})`}: ${message}`, evidence, data);
}

/** What to say of a request that has no answer; undefined where it has one. */
export function withoutResponse(request: ProbeRequest, outcome: Outcome | undefined): ProbeResult | undefined {
  const evidence = [request.key];
  if (outcome === undefined || (outcome.kind === 'withheld' && outcome.because === 'not-asked'))
    return notEvaluated('withheld', outcome?.detail ?? `${request.key} was not sent`, evidence, { because: 'not-asked' });
  if (outcome.kind === 'withheld') {
    if (outcome.because === 'need-missing') return needMissing(outcome.detail, `skipped: ${outcome.detail}`, evidence);
    return notEvaluated('withheld', `skipped (${outcome.because}): ${outcome.detail}`, evidence, { because: outcome.because });
  }
  if (outcome.kind === 'answered') return undefined;
  if (outcome.class === 'observer')
    return unknown('observer-failed', `this machine could not send to ${who(request)}: ${outcome.message}`, evidence, {
      class: outcome.class,
    });
  if (outcome.class === 'proxy') {
    const { url = '', trouble = 'failed' } = outcome.proxy ?? {};
    return unknown('proxy-failed', outcome.message, evidence, { class: outcome.class, proxy: url, trouble });
  }
  if (request.kind !== 'http' && request.kind !== 'tls') return storeResult(outcome, who(request), evidence);
  if (outcome.class === 'too-large' && request.kind === 'http') {
    const message = `${request.method} ${request.path} of ${who(request)}: ${outcome.message}`;
    return fail('too-long', `a response is too long or never ends: ${message}`, evidence, { class: outcome.class, message });
  }
  return fail('no-answer', `${who(request)} did not respond (${outcome.class})`, evidence, { class: outcome.class });
}

/** The result of a request that the node turned away as one too many of this client; undefined where it did not. */
export function turnedAway(request: ProbeRequest, view: ResponseView): ProbeResult | undefined {
  if (view.status !== 429 || !clientRateLimitSchema.safeParse(view.json).success) return undefined;
  return fail('rate-limited', `${who(request)} rate-limits its clients`, [request.key], { by: 'client', status: view.status });
}
