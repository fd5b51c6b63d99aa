import { type Attributes, type SpanContext, SpanKind, type SpanStatus, SpanStatusCode } from '@opentelemetry/api';
import { ATTR_ERROR_TYPE } from '@opentelemetry/semantic-conventions';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { ProbeUsage } from './probe-usage.js';
import { describeRequest } from './request-attributes.js';
import type { PastSpan } from './span.js';

/*
 * Converts an observation to an OpenTelemetry span. An observation is a recorded request (`question`) with its outcome. The request's
 * `factors` name the node, identity, route and provider that it involves.
 */

/** The most test case ids on one span. A single probe of a store may decide hundreds of test cases. */
const MAX_TEST_CASES = 20;

const identityOf = (request: ProbeRequest): string | undefined =>
  request.kind === 'http' && request.bearer.kind === 'identity' ? request.bearer.id : request.factors.identity;

/** Returns the node that served the response, if the response names one, and otherwise the node that the request was sent to. */
function nodeOf({ question, outcome }: Observation): string | undefined {
  const served = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
  return served ?? question.factors.node;
}

function customAttributes(observation: Observation, usage: ProbeUsage | undefined): Attributes {
  const { question, attempt, round } = observation;
  const { route, provider, candidates, entry } = question.factors;
  // These are the test cases whose result this response decided.
  const decided = usage?.decided ?? [];
  // For the user's own tests (specs), the field `part` of a test case identifies the spec.
  const specCases = decided.map(({ cell: testCase }) => testCase).filter(({ check }) => check === SPECS_CHECK);
  const specs = specCases.map(({ part }) => part).filter((part) => part !== undefined);
  return {
    // This is the probe's key without its digest. It is omitted for HTTP, where the standard attributes describe the request without user names.
    'aisbf_check.probe': question.kind === 'http' ? undefined : question.key.replace(/ #[0-9a-f]+\b.*$/, ''),
    'aisbf_check.node': nodeOf(observation),
    'aisbf_check.identity': identityOf(question),
    'aisbf_check.route': route,
    'aisbf_check.provider': provider,
    'aisbf_check.providers': candidates === undefined ? undefined : [...candidates],
    // The entry is `direct` or `balancer`.
    'aisbf_check.entry': entry,
    'aisbf_check.attempt': attempt,
    'aisbf_check.round': round,
    'aisbf_check.checks': usage === undefined ? undefined : [...usage.checks],
    'aisbf_check.spec': specs[0],
    'aisbf_check.test_cases': decided.length === 0 ? undefined : decided.slice(0, MAX_TEST_CASES).map(({ id }) => id),
    'aisbf_check.test_cases.count': decided.length === 0 ? undefined : decided.length,
  };
}

/**
 * Returns the status of a span. It is an error if no response arrived, if a check evaluated a 5xx response, or if the response failed a test case.
 * A 401 alone is not an error, because checks often expect it. Nor is a 5xx that no check evaluates: released nodes return 500 for a successful `reload-config`.
 */
function spanStatusOf(
  { outcome }: Observation,
  usage: ProbeUsage | undefined,
): { readonly status: SpanStatus; readonly errorType?: string } {
  const error = (message: string, errorType: string) => ({ status: { code: SpanStatusCode.ERROR, message }, errorType });
  const httpStatus = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.status : undefined;
  const failedResult = usage?.decided.find(({ verdict }) => verdict.status === 'fail')?.verdict;
  if (outcome.kind === 'unanswered') return error(failedResult?.reason ?? outcome.message, outcome.class);
  const isUsedByCheck = usage !== undefined;
  const isServerError = httpStatus !== undefined && httpStatus >= 500;
  if (isUsedByCheck && isServerError) return error(failedResult?.reason ?? `HTTP ${httpStatus}`, String(httpStatus));
  if (failedResult !== undefined) return error(failedResult.reason, failedResult.code);
  return { status: { code: SpanStatusCode.UNSET } };
}

/** Builds the span of one probe. `context` holds the span id that the node received in the `traceparent` header. */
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
  // These kinds of probe only group other requests, which have spans of their own.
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
