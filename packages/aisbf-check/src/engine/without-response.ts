import type { ResponseView } from '../contracts/contract.js';
import { clientRateLimitSchema } from '../contracts/schemas.js';
import { failureText } from '../model/failure-text.js';
import { destinationName } from '../model/key.js';
import { wasStillStreaming } from '../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { ProbeResult } from '../model/test-result.js';
import { fail, needMissing, notEvaluated, unknown } from './results.js';

const targetName = (request: ProbeRequest): string => {
  if (request.kind === 'http' || request.kind === 'tls')
    return request.to.kind === 'balancer' ? 'the balancer' : destinationName(request.to);
  if (request.kind === 'sql') return 'MySQL';
  return request.kind === 'redis' ? 'Redis' : 'a store';
};

/** These errors are caused by the connection settings in the cluster file, not by the store. */
const ACCESS_PROBLEMS: Partial<Record<ErrorClass, string>> = {
  'store-rejected': 'rejects the credentials',
  'store-denied': 'denies permission to the account',
  'store-tls': 'cannot be reached with these TLS settings',
  'store-unknown-database': 'has no such database',
};
const OUTAGE_DESCRIPTIONS: Partial<Record<ErrorClass, string>> = {
  'store-refused': 'is unreachable',
  'store-timeout': 'timed out',
  'store-unready': 'rejects commands',
  'store-connection-limit': 'accepts no more connections',
};
/** With these errors the store is reachable and rejects only this statement. */
const QUERY_FAILED: ReadonlySet<ErrorClass> = new Set<ErrorClass>(['store-error', 'store-locked', 'store-read-only']);

function storeOfSetting(setting: string | undefined): string | undefined {
  if (setting?.startsWith('mysql')) return 'MySQL';
  return setting?.startsWith('redis') ? 'Redis' : undefined;
}

function storeResult(outcome: Extract<Outcome, { kind: 'unanswered' }>, defaultName: string, evidence: readonly string[]): ProbeResult {
  const { message, setting } = outcome;
  const store = storeOfSetting(setting) ?? defaultName;
  const data = { class: outcome.class, message, ...omitUndefined({ setting }) };
  const accessProblem = ACCESS_PROBLEMS[outcome.class];
  if (accessProblem !== undefined)
    return unknown('store-access', `${store} ${accessProblem}${setting === undefined ? '' : ` in ${setting}`}: ${message}`, evidence, data);
  if (QUERY_FAILED.has(outcome.class)) return unknown('query-failed', `${store} failed the query: ${message}`, evidence, data);
  return unknown(
    'store-unreachable',
    `${store} ${OUTAGE_DESCRIPTIONS[outcome.class] ?? `did not respond (${failureText(outcome.class)})`}: ${message}`,
    evidence,
    data,
  );
}

/** Returns the test result for a request that was skipped or got no response, or undefined if it got a response. */
export function withoutResponse(request: ProbeRequest, outcome: Outcome | undefined): ProbeResult | undefined {
  const evidence = [request.key];
  if (outcome === undefined || (outcome.kind === 'withheld' && outcome.because === 'not-asked'))
    return notEvaluated('withheld', outcome?.detail ?? `${request.key} was not sent`, evidence, { because: 'not-asked' });
  if (outcome.kind === 'withheld') {
    if (outcome.because === 'need-missing') return needMissing(outcome.detail, `skipped: ${outcome.detail}`, evidence);
    return notEvaluated('withheld', `not sent: ${outcome.detail}`, evidence, { because: outcome.because });
  }
  if (outcome.kind === 'answered') return undefined;
  if (outcome.class === 'observer')
    return unknown('observer-failed', `this machine could not send to ${targetName(request)}: ${outcome.message}`, evidence, {
      class: outcome.class,
    });
  if (outcome.class === 'proxy') {
    const { url = '', trouble = 'failed' } = outcome.proxy ?? {};
    return unknown('proxy-failed', outcome.message, evidence, { class: outcome.class, proxy: url, trouble });
  }
  if (request.kind !== 'http' && request.kind !== 'tls') return storeResult(outcome, targetName(request), evidence);
  if (outcome.class === 'too-large' && request.kind === 'http') {
    const message = `${request.method} ${request.path} of ${targetName(request)}: ${outcome.message}`;
    return fail('too-long', `a response is too long or never ends: ${message}`, evidence, { class: outcome.class, message });
  }
  const what = wasStillStreaming(outcome) ? 'was still streaming at the time limit' : `did not respond (${failureText(outcome.class)})`;
  return fail('no-answer', `${targetName(request)} ${what}`, evidence, { class: outcome.class });
}

export function rateLimitResult(request: ProbeRequest, view: ResponseView): ProbeResult | undefined {
  if (view.status !== 429 || !clientRateLimitSchema.safeParse(view.json).success) return undefined;
  return fail('rate-limited', `${targetName(request)} rate-limits its clients`, [request.key], { by: 'client', status: view.status });
}
