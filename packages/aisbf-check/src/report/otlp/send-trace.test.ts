import { expect, test } from 'vitest';
import { ServiceError } from '../outbound/index.js';
import { exporterFor } from './exporter.js';
import { describeExportError } from './send-trace.js';

const START_COLLECTOR = 'Please start an OpenTelemetry collector there, or set OTEL_EXPORTER_OTLP_ENDPOINT.';
const withCode = (code: number, message: string): Error => Object.assign(new Error(message), { code });

test.each([
  [withCode(403, 'Please log in.'), 'HTTP 403 Please log in. Please set its credentials in OTEL_EXPORTER_OTLP_HEADERS.'],
  [withCode(404, 'Not Found'), 'HTTP 404 Not Found. Please set OTEL_EXPORTER_OTLP_ENDPOINT to the address before /v1/traces.'],
  [new AggregateError([withCode(14, '14 UNAVAILABLE')]), `14 UNAVAILABLE. ${START_COLLECTOR}`],
  [new Error('HTTP 404 is only text here'), `HTTP 404 is only text here. ${START_COLLECTOR}`],
  [new ServiceError('the proxy refused', { advice: 'check HTTPS_PROXY' }), 'the proxy refused. Please check HTTPS_PROXY.'],
])('the advice follows the status and type of the error, not its words: %s', (error, text) => {
  expect(describeExportError(error)).toBe(text);
});

test('an exporter that cannot be created keeps its own advice', async () => {
  expect(await exporterFor('smoke').catch(describeExportError)).toBe(
    'OTEL_EXPORTER_OTLP_PROTOCOL has an unknown value. Please set it to http/protobuf, http/json or grpc',
  );
});
