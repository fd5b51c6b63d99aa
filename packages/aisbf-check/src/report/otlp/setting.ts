import { getStringFromEnv } from '@opentelemetry/core';

export const otlpSetting = (name: string): string | undefined =>
  getStringFromEnv(`OTEL_EXPORTER_OTLP_TRACES_${name}`) ?? getStringFromEnv(`OTEL_EXPORTER_OTLP_${name}`);
