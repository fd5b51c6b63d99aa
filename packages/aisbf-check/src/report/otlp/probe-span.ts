import { type Attributes, type SpanContext, SpanKind, type SpanStatus, SpanStatusCode } from '@opentelemetry/api';
import { ATTR_ERROR_TYPE } from '@opentelemetry/semantic-conventions';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { JudgedOn } from './judged-on.js';
import { describeRequest } from './request-attributes.js';
import type { PastSpan } from './span.js';

/** Test cases named on one span: so many at most. One probe of a store may decide hundreds. */
const MAX_TEST_CASES = 20;

const identityOf = (request: ProbeRequest): string | undefined =>
  request.kind === 'http' && request.bearer.kind === 'identity' ? request.bearer.id : request.factors.identity;

function nodeOf({ question, outcome }: Observation): string | undefined {
  const served = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
  return served ?? question.factors.node;
}

function ownAttributes(observation: Observation, judged: JudgedOn | undefined): Attributes {
  const { question, attempt, round } = observation;
  const { route, provider, candidates, entry } = question.factors;
  const decided = judged?.decided ?? [];
  const specs = decided.flatMap(({ cell }) => (cell.check === SPECS_CHECK ? (cell.part ?? []) : []));
  return {
    // What it is for, without the digest at the end. Of an HTTP request the other attributes say the same, and nobody's name.
    'aisbf_check.probe': question.kind === 'http' ? undefined : question.key.replace(/ #[0-9a-f]+\b.*$/, ''),
    'aisbf_check.node': nodeOf(observation),
    'aisbf_check.identity': identityOf(question),
    'aisbf_check.route': route,
    'aisbf_check.provider': provider,
    'aisbf_check.providers': candidates === undefined ? undefined : [...candidates],
    'aisbf_check.entry': entry,
    'aisbf_check.attempt': attempt,
    'aisbf_check.round': round,
    'aisbf_check.checks': judged === undefined ? undefined : [...judged.checks],
    'aisbf_check.spec': specs[0],
    'aisbf_check.test_cases': decided.length === 0 ? undefined : decided.slice(0, MAX_TEST_CASES).map(({ id }) => id),
    'aisbf_check.test_cases.count': decided.length === 0 ? undefined : decided.length,
  };
}

/**
 * A refusal is often what a check wants to see, so a 401 alone is no error. It is one if a test case failed because of it, if nothing came back, and if a
 * check looked at a response of 500 or more. No check looks at those of requests that released nodes do and answer with 500, such as `reload-config`.
 */
function outcomeOf({ outcome }: Observation, judged: JudgedOn | undefined): { readonly status: SpanStatus; readonly errorType?: string } {
  const error = (message: string, errorType: string) => ({ status: { code: SpanStatusCode.ERROR, message }, errorType });
  const http = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.status : undefined;
  const failed = judged?.decided.find(({ verdict }) => verdict.status === 'fail')?.verdict;
  if (outcome.kind === 'unanswered') return error(failed?.reason ?? outcome.message, outcome.class);
  if (judged !== undefined && http !== undefined && http >= 500) return error(failed?.reason ?? `HTTP ${http}`, String(http));
  if (failed !== undefined) return error(failed.reason, failed.code);
  return { status: { code: SpanStatusCode.UNSET } };
}

/** One probe, with the id that the node saw. */
export function probeSpan(
  observation: Observation,
  { context, parent }: { readonly context: SpanContext; readonly parent: SpanContext },
  judged: JudgedOn | undefined,
  cluster: Cluster,
): PastSpan {
  const [check] = judged?.checks ?? [];
  const { name, attributes } = describeRequest(observation, cluster, check);
  const { status, errorType } = outcomeOf(observation, judged);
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
    attributes: { ...attributes, ...ownAttributes(observation, judged), [ATTR_ERROR_TYPE]: errorType },
  };
}
