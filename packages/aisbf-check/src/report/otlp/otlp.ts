import { JsonTraceSerializer } from '@opentelemetry/otlp-transformer';
import type { Reporter } from '../reporter.js';
import { batches } from './batches.js';
import { sendTrace } from './send-trace.js';
import { traceSpans } from './trace-spans.js';

export const otlpReporter = {
  id: 'otlp',
  title: 'OpenTelemetry trace',
  writesTo: 'service',
  render(assessment) {
    const decoder = new TextDecoder();
    const lines = Array.from(batches(traceSpans(assessment)), (batch) => decoder.decode(JsonTraceSerializer.serializeRequest(batch)));
    return `${lines.join('\n')}\n`;
  },
  send: sendTrace,
} satisfies Reporter;
