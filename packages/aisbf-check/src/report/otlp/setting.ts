import { getStringFromEnv } from '@opentelemetry/core';

/** Reads a standard OTLP exporter variable. The variant for traces takes precedence over the general one. */
export const otlpSetting = (name: string): string | undefined =>
  getStringFromEnv(`OTEL_EXPORTER_OTLP_TRACES_${name}`) ?? getStringFromEnv(`OTEL_EXPORTER_OTLP_${name}`);
