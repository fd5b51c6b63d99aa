import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import type { SpanExporter } from '@opentelemetry/sdk-trace';
import { readSecretBytes } from '../../cluster-file/read-text.js';
import { packageInfo } from '../../model/package-info.js';
import { environmentProxy, proxyAgents } from '../outbound/index.js';
import { setting } from './setting.js';

/** HTTP needs nothing beside aisbf-check. */
const GRPC = '@opentelemetry/exporter-trace-otlp-grpc';

async function grpcExporter(): Promise<SpanExporter> {
  try {
    return new (await import('@opentelemetry/exporter-trace-otlp-grpc')).OTLPTraceExporter();
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause && cause.code === 'ERR_MODULE_NOT_FOUND')) throw cause;
    throw new Error(`${GRPC} is not installed. Please run: npm install --save-dev ${GRPC}@${packageInfo().devDependencies[GRPC]}`, {
      cause,
    });
  }
}

/** An agent of ours replaces the SDK's, and with it the certificates that the SDK would read (`httpAgentOptions` of its configuration). */
function proxyConfig(): ConstructorParameters<typeof JsonExporter>[0] {
  if (environmentProxy(setting('ENDPOINT') ?? '', process.env) === undefined) return {};
  const [ca, cert, key] = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY']
    .map(setting)
    .map((path) => (path === undefined ? undefined : readSecretBytes(path)));
  const { httpAgent, httpsAgent } = proxyAgents(process.env, { ca, cert, key });
  return { httpAgentOptions: (protocol) => (protocol === 'http:' ? httpAgent : httpsAgent) };
}

/** The SDK's exporter for a protocol, by its name in `OTEL_EXPORTER_OTLP_PROTOCOL`. It reads the other standard variables itself. */
export async function exporterFor(protocol: string): Promise<SpanExporter> {
  switch (protocol) {
    case 'http/protobuf':
      return new ProtobufExporter(proxyConfig());
    case 'http/json':
      return new JsonExporter(proxyConfig());
    case 'grpc':
      return grpcExporter();
    default:
      throw new Error(`OTEL_EXPORTER_OTLP_PROTOCOL has an unknown value. Please set it to http/protobuf, http/json or grpc`);
  }
}
