import { hash } from 'node:crypto';
import { type SpanContext, TraceFlags } from '@opentelemetry/api';
import { parseTraceParent } from '@opentelemetry/core';
import type { Observation } from '../../model/observation.js';
import type { RunRecord } from '../../record/events.js';

const TRACE_ID_DIGITS = 32;
const SPAN_ID_DIGITS = 16;

const digest = (text: string, digits: number): string => hash('sha256', text, 'hex').slice(0, digits);

const sentContextOf = ({ traceparent }: Observation): SpanContext | null =>
  traceparent === undefined ? null : parseTraceParent(traceparent);

/**
 * A probe keeps the ids that it sent in its `traceparent` header, so that the node's spans join our trace. All other ids are hashed from
 * the record, so that exporting a run twice produces the same trace.
 */
export class SpanIds {
  /** A run has one trace id. A record that was merged from several runs has several. */
  readonly traceIds: readonly [string, ...string[]];

  constructor({ started, observations }: Pick<RunRecord, 'started' | 'observations'>) {
    const sentTraceIds = observations.map((observation) => sentContextOf(observation)?.traceId).filter((id) => id !== undefined);
    const [first, ...others] = new Set(sentTraceIds);
    this.traceIds = [first ?? digest(`${started.cluster.name} ${started.seed} ${started.at}`, TRACE_ID_DIGITS), ...others];
  }

  run(traceId: string): SpanContext {
    return hashedContext(traceId, 'run');
  }

  /** `index` is the position of the observation in the record. */
  probe(observation: Observation, index: number): SpanContext {
    return sentContextOf(observation) ?? hashedContext(this.traceIds[0], `${index} ${observation.question.key}`);
  }
}

const hashedContext = (traceId: string, text: string): SpanContext => ({
  traceId,
  spanId: digest(`${traceId} ${text}`, SPAN_ID_DIGITS),
  traceFlags: TraceFlags.SAMPLED,
});
