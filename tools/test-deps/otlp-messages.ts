// No package exports the collector's side of OTLP. This pinned version contains codecs that were generated from the official protocol.
import { opentelemetry } from '@opentelemetry/otlp-transformer/build/src/generated/root.js';

export const { ExportTraceServiceRequest, ExportTraceServiceResponse } = opentelemetry.proto.collector.trace.v1;
