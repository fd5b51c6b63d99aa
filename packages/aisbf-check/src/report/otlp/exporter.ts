import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import type { SpanExporter } from '@opentelemetry/sdk-trace';
import { readSecretBytes } from '../../cluster-file/read-text.js';
import { isError } from '../../model/is-error.js';
import { packageInfo } from '../../model/package-info.js';
import { environmentProxy, proxyAgents } from '../outbound/index.js';
import { otlpSetting } from './setting.js';

/** The gRPC exporter is an optional package that users install themselves. The HTTP exporters ship with aisbf-check. */
const GRPC_PACKAGE = '@opentelemetry/exporter-trace-otlp-grpc';

/** The exporter cannot be created. The message already tells the user what to do. */
export class ExporterSetupError extends Error {
  override readonly name = 'ExporterSetupError';
}

async function grpcExporter(): Promise<SpanExporter> {
  try {
    return new (await import('@opentelemetry/exporter-trace-otlp-grpc')).OTLPTraceExporter();
  } catch (cause) {
    if (!(isError(cause) && 'code' in cause && cause.code === 'ERR_MODULE_NOT_FOUND')) throw cause;
    throw new ExporterSetupError(
      `${GRPC_PACKAGE} is not installed. Please run npm install --save-dev ${GRPC_PACKAGE}@${packageInfo().devDependencies[GRPC_PACKAGE]}`,
      {
        cause,
      },
    );
  }
}

/** Our agent replaces the SDK's agent, so it must load the certificates that the SDK would load. */
function proxyConfig(): ConstructorParameters<typeof JsonExporter>[0] {
  if (environmentProxy(otlpSetting('ENDPOINT') ?? '', process.env) === undefined) return {};
  const [ca, cert, key] = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY']
    .map(otlpSetting)
    .map((path) => (path === undefined ? undefined : readSecretBytes(path)));
  const { httpAgent, httpsAgent } = proxyAgents(process.env, { ca, cert, key });
  return { httpAgentOptions: (protocol) => (protocol === 'http:' ? httpAgent : httpsAgent) };
}

/** The exporter reads the other standard variables itself. */
export async function exporterFor(protocol: string): Promise<SpanExporter> {
  switch (protocol) {
    case 'http/protobuf':
      return new ProtobufExporter(proxyConfig());
    case 'http/json':
      return new JsonExporter(proxyConfig());
    case 'grpc':
      return grpcExporter();
    default:
      throw new ExporterSetupError(`OTEL_EXPORTER_OTLP_PROTOCOL has an unknown value. Please set it to http/protobuf, http/json or grpc`);
  }
}
