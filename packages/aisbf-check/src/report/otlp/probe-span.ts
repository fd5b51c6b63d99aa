import { type Attributes, type SpanContext, SpanKind, type SpanStatus, SpanStatusCode } from '@opentelemetry/api';
import { ATTR_ERROR_TYPE } from '@opentelemetry/semantic-conventions';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { ProbeUsage } from './probe-usage.js';
import { describeRequest } from './request-attributes.js';
import type { PastSpan } from './span.js';

/** The most test case ids on one span. A single probe of a store may decide hundreds of test cases. */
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
  const decided = usage?.decided ?? [];
  const specs = decided.flatMap(({ cell }) => (cell.check === SPECS_CHECK ? (cell.part ?? []) : []));
  return {
    // This is the probe's key without its digest. It is omitted for HTTP, where the standard attributes describe the request without user names.
    'aisbf_check.probe': question.kind === 'http' ? undefined : question.key.replace(/ #[0-9a-f]+\b.*$/, ''),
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
  const failed = usage?.decided.find(({ verdict }) => verdict.status === 'fail')?.verdict;
  if (outcome.kind === 'unanswered') return error(failed?.reason ?? outcome.message, outcome.class);
  if (usage !== undefined && httpStatus !== undefined && httpStatus >= 500)
    return error(failed?.reason ?? `HTTP ${httpStatus}`, String(httpStatus));
  if (failed !== undefined) return error(failed.reason, failed.code);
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
  const fromMs = Date.parse(observation.at);
  return {
    name,
    kind: kind === 'bracket' || kind === 'convergence' ? SpanKind.INTERNAL : SpanKind.CLIENT,
    context,
    parent,
    fromMs,
    toMs: fromMs + observation.durationMs,
    status,
    attributes: { ...attributes, ...customAttributes(observation, usage), [ATTR_ERROR_TYPE]: errorType },
  };
}
