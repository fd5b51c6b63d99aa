import { type Attributes, type SpanContext, SpanKind, type SpanStatus, SpanStatusCode } from '@opentelemetry/api';
import { ATTR_ERROR_TYPE } from '@opentelemetry/semantic-conventions';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { ProbeUsage } from './probe-usage.js';
import { describeRequest } from './request-attributes.js';
import type { PastSpan } from './span.js';

/** A span lists at most this many test case ids. One MySQL or Redis request may decide hundreds of test cases. */
const MAX_TEST_CASES = 20;

const identityOf = (request: ProbeRequest): string | undefined =>
  request.kind === 'http' && request.bearer.kind === 'identity' ? request.bearer.id : request.factors.identity;

function nodeOf({ question, outcome }: Observation): string | undefined {
  const served = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
  return served ?? question.factors.node;
}

function customAttributes(observation: Observation, usage: ProbeUsage | undefined): Attributes {
  const { question, attempt, round } = observation;
  const { route, provider, candidates, entry } = question.factors;
  const decidedCases = usage?.decided ?? [];
  const specCases = decidedCases.map(({ test }) => test).filter(({ check }) => check === SPECS_CHECK);
  const specs = specCases.map(({ part }) => part).filter((part) => part !== undefined);
  // A key ends with a hash such as ` #3fa9`. HTTP requests omit the key, because it may contain a user name.
  const keyWithoutHash = question.kind === 'http' ? undefined : question.key.replace(/ #[0-9a-f]+\b.*$/, '');
  return {
    'aisbf_check.probe': keyWithoutHash,
    'aisbf_check.node': nodeOf(observation),
    'aisbf_check.identity': identityOf(question),
    'aisbf_check.route': route,
    'aisbf_check.provider': provider,
    'aisbf_check.providers': candidates === undefined ? undefined : [...candidates],
    'aisbf_check.entry': entry,
    'aisbf_check.attempt': attempt,
    'aisbf_check.round': round,
    'aisbf_check.checks': usage === undefined ? undefined : [...usage.checks],
    'aisbf_check.spec': specs[0],
    'aisbf_check.test_cases': decidedCases.length === 0 ? undefined : decidedCases.slice(0, MAX_TEST_CASES).map(({ id }) => id),
    'aisbf_check.test_cases.count': decidedCases.length === 0 ? undefined : decidedCases.length,
  };
}

/**
 * The status is an error if no response arrived, if a check evaluated a 5xx response, or if the response failed a test case. A 401 alone is
 * not an error, because checks often expect it. A 5xx that no check evaluated is not an error either, because AISBF responds with 500 even
 * to a successful `reload-config`.
 */
function spanStatusOf(
  { outcome }: Observation,
  usage: ProbeUsage | undefined,
): { readonly status: SpanStatus; readonly errorType?: string } {
  const error = (message: string, errorType: string) => ({ status: { code: SpanStatusCode.ERROR, message }, errorType });
  const httpStatus = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.status : undefined;
  const failedResult = usage?.decided.find(({ result }) => result.status === 'fail')?.result;
  if (outcome.kind === 'unanswered') return error(failedResult?.reason ?? outcome.message, outcome.class);
  const isUsedByCheck = usage !== undefined;
  const isServerError = httpStatus !== undefined && httpStatus >= 500;
  if (isUsedByCheck && isServerError) return error(failedResult?.reason ?? `HTTP ${httpStatus}`, String(httpStatus));
  if (failedResult !== undefined) return error(failedResult.reason, failedResult.code);
  return { status: { code: SpanStatusCode.UNSET } };
}

/** `context` holds the span id that the node received in the `traceparent` header. */
export function probeSpan(
  observation: Observation,
  { context, parent }: { readonly context: SpanContext; readonly parent: SpanContext },
  usage: ProbeUsage | undefined,
  cluster: Cluster,
): PastSpan {
  const [check] = usage?.checks ?? [];
  const { name, attributes } = describeRequest(observation, cluster, check);
  const { status, errorType } = spanStatusOf(observation, usage);
  const { kind } = observation.question;
  // These kinds only group other requests, which have spans of their own.
  const isComposite = kind === 'bracket' || kind === 'convergence';
  const fromMs = Date.parse(observation.at);
  return {
    name,
    kind: isComposite ? SpanKind.INTERNAL : SpanKind.CLIENT,
    context,
    parent,
    fromMs,
    toMs: fromMs + observation.durationMs,
    status,
    attributes: { ...attributes, ...customAttributes(observation, usage), [ATTR_ERROR_TYPE]: errorType },
  };
}
