import type { IncomingHttpHeaders } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { type MethodDefinition, Server, ServerCredentials } from '@grpc/grpc-js';
import { ExportTraceServiceRequest, ExportTraceServiceResponse } from '../../../tools/test-deps/otlp-messages.js';
import { httpServer } from '../../runner/support/servers.js';
import { type ExportedSpan, spansIn } from './otlp-spans.js';

const exportMethod: MethodDefinition<object, object> = {
  path: '/opentelemetry.proto.collector.trace.v1.TraceService/Export',
  requestStream: false,
  responseStream: false,
  requestSerialize: (request) => Buffer.from(ExportTraceServiceRequest.encode(request).finish()),
  requestDeserialize: (bytes) => ExportTraceServiceRequest.toObject(ExportTraceServiceRequest.decode(bytes), { longs: String }),
  responseSerialize: (response) => Buffer.from(ExportTraceServiceResponse.encode(response).finish()),
  responseDeserialize: (bytes) => ExportTraceServiceResponse.decode(bytes),
};

/** A server that receives traces as an OpenTelemetry collector does. */
export interface Collector extends AsyncDisposable {
  readonly url: string;
  readonly spans: readonly ExportedSpan[];
  /** The number of spans in each request. */
  readonly batches: readonly number[];
  readonly headers: readonly IncomingHttpHeaders[];
  /** Returns all request bodies, decompressed, so that tests can search them for secrets. */
  text(): string;
}

export interface CollectorOptions {
  /** With a status other than 200, the collector rejects every request. */
  readonly status?: number;
  /** The collector reports this many spans of each request as rejected. */
  readonly rejectedSpans?: number;
}

/** Starts a collector that accepts protobuf and JSON over HTTP. */
export async function startCollector({ status = 200, rejectedSpans = 0 }: CollectorOptions = {}): Promise<Collector> {
  const spans: ExportedSpan[] = [];
  const batches: number[] = [];
  const headers: IncomingHttpHeaders[] = [];
  const bodies: Buffer[] = [];
  const server = await httpServer(async (request, response) => {
    headers.push(request.headers);
    const sent = await buffer(request);
    const body = request.headers['content-encoding'] === 'gzip' ? gunzipSync(sent) : sent;
    bodies.push(body);
    const isJson = request.headers['content-type'] === 'application/json';
    if (request.url !== '/v1/traces' || status !== 200) return response.writeHead(status === 200 ? 404 : status).end();
    const received = spansIn(isJson ? JSON.parse(body.toString()) : exportMethod.requestDeserialize(body));
    spans.push(...received);
    batches.push(received.length);
    const reply = rejectedSpans === 0 ? {} : { partialSuccess: { rejectedSpans, errorMessage: 'too old' } };
    return response
      .writeHead(200, { 'content-type': isJson ? 'application/json' : 'application/x-protobuf' })
      .end(isJson ? JSON.stringify(reply) : exportMethod.responseSerialize(reply));
  });
  return {
    url: server.url,
    spans,
    batches,
    headers,
    text: () => Buffer.concat(bodies).toString('latin1'),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

/** Starts a collector that accepts gRPC. */
export async function startGrpcCollector(): Promise<AsyncDisposable & Pick<Collector, 'url' | 'spans'>> {
  const spans: ExportedSpan[] = [];
  const server = new Server();
  server.addService(
    { Export: exportMethod },
    {
      Export: (call: { readonly request: unknown }, respond: (error: null, response: object) => void) => {
        spans.push(...spansIn(call.request));
        respond(null, {});
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) => (error ? reject(error) : resolve(bound))),
  );
  return {
    url: `http://127.0.0.1:${port}`,
    spans,
    async [Symbol.asyncDispose]() {
      server.forceShutdown();
    },
  };
}
