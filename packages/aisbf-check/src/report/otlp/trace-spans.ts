import type { SpanContext } from '@opentelemetry/api';
import { defaultResource, detectResources, envDetector, type Resource, resourceFromAttributes } from '@opentelemetry/resources';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import { ATTR_DEPLOYMENT_ENVIRONMENT_NAME, ATTR_SERVICE_NAME, ATTR_SERVICE_VERSION } from '@opentelemetry/semantic-conventions';
import type { Observation } from '../../model/observation.js';
import type { RunStarted } from '../../record/events.js';
import type { Assessment } from '../assessment.js';
import { outerProbes } from '../nesting.js';
import { probeSpan } from './probe-span.js';
import { probeUsageByKey } from './probe-usage.js';
import { runSpan } from './run-span.js';
import { readableSpan } from './span.js';
import { SpanIds } from './span-ids.js';

/** `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` override these attributes. */
function resourceOf({ tool, cluster }: RunStarted): Resource {
  const toolResource = resourceFromAttributes({
    [ATTR_SERVICE_NAME]: 'aisbf-check',
    [ATTR_SERVICE_VERSION]: tool,
    [ATTR_DEPLOYMENT_ENVIRONMENT_NAME]: cluster.environment,
    'aisbf_check.cluster': cluster.name,
  });
  return defaultResource()
    .merge(toolResource)
    .merge(detectResources({ detectors: [envDetector] }));
}

function wasSent({ question, outcome, traceparent }: Observation, isTraced: boolean): boolean {
  if (outcome.kind !== 'unanswered') return outcome.kind === 'answered';
  // In a traced run, every HTTP request gets a `traceparent` when it is sent. A probe to a target that is known to be unreachable is dropped first.
  const wasDropped = isTraced && question.kind === 'http' && traceparent === undefined;
  return !wasDropped;
}

function timesOf({ view: { record } }: Assessment, sent: Iterable<Observation>): { readonly fromMs: number; readonly toMs: number } {
  let fromMs = Date.parse(record.started.at);
  let toMs = record.ended === undefined ? fromMs : Date.parse(record.ended.at);
  for (const { at, durationMs } of sent) {
    const startMs = Date.parse(at);
    fromMs = Math.min(fromMs, startMs);
    toMs = Math.max(toMs, startMs + durationMs);
  }
  return { fromMs, toMs };
}

export function* traceSpans(assessment: Assessment): Generator<ReadableSpan> {
  const { record, cases, responses } = assessment.view;
  const { started, observations } = record;
  const ids = new SpanIds(record);
  const isTraced = observations.some(({ traceparent }) => traceparent !== undefined);
  const contextBySentProbe = new Map<Observation, SpanContext>();
  for (const [index, observation] of observations.entries()) {
    if (wasSent(observation, isTraced)) contextBySentProbe.set(observation, ids.probe(observation, index));
  }
  const contextOf = (observation: Observation | undefined) => (observation === undefined ? undefined : contextBySentProbe.get(observation));
  const producer = { resource: resourceOf(started), instrumentationScope: { name: 'aisbf-check', version: started.tool } };
  const times = timesOf(assessment, contextBySentProbe.keys());
  for (const traceId of ids.traceIds) {
    const rootSpan = runSpan(assessment, ids.run(traceId), times, (key) => contextOf(responses.get(key)));
    yield readableSpan(rootSpan, producer);
  }
  const outerProbeOf = outerProbes(observations);
  const usageByKey = probeUsageByKey(cases);
  for (const [observation, context] of contextBySentProbe) {
    const usage = usageByKey.get(observation.question.key);
    // If a probe was sent several times, only its last response decides test cases.
    const isLastAttempt = responses.get(observation.question.key) === observation;
    const usageOfAttempt = usage === undefined || isLastAttempt ? usage : { ...usage, decided: [] };
    const outerContext = contextOf(outerProbeOf.get(observation));
    const parent = outerContext?.traceId === context.traceId ? outerContext : ids.run(context.traceId);
    yield readableSpan(probeSpan(observation, { context, parent }, usageOfAttempt, started.cluster), producer);
  }
}
