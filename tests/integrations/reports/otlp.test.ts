import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { aWorkspace, inChildProcess, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, TINY_TOKEN, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { CLOSED_URL } from '../../support/closed-url.js';
import { startForwardProxy } from '../../support/forward-proxy.js';
import { startCollector, startGrpcCollector } from './otlp-collector.js';
import { type ExportedSpan, KIND, STATUS, spansIn } from './otlp-spans.js';

const STORED = fileURLToPath(new URL('../../../fixtures/records/0.99.87-n3-on-another-database.ndjson', import.meta.url));

let workspace: Workspace;
let nodes: readonly TinyNode[];

beforeAll(async () => {
  workspace = await aWorkspace(inChildProcess);
  nodes = [await startTinyNode(), await startTinyNode(), await startTinyNode({ models: false })];
  await workspace.write('aisbf-check.yaml', tinyClusterFile(nodes));
});
afterAll(async () => {
  for (const node of nodes) await node[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

const runSpanOf = (spans: readonly ExportedSpan[]): ExportedSpan => {
  const [run, ...others] = spans.filter(({ parentSpanId }) => parentSpanId === undefined || parentSpanId === '');
  if (run === undefined || others.length > 0) throw new Error(`${others.length + (run ? 1 : 0)} spans have no parent`);
  return run;
};
const idsOf = (spans: readonly ExportedSpan[]) => spans.map(({ traceId, spanId }) => `${traceId} ${spanId}`).toSorted();

describe('the trace that a collector receives', () => {
  let spans: readonly ExportedSpan[];
  let run: ExportedSpan;
  let sent: string;
  let stderr: string;

  beforeAll(async () => {
    await using collector = await startCollector();
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url };
    const ran = await workspace.runWith(env, 'diagnose', '--report', 'otlp', '--record', 'run.ndjson');
    expect(ran).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('n3') });
    ({ spans, stderr } = { spans: collector.spans, stderr: ran.stderr });
    run = runSpanOf(spans);
    sent = collector.text();
    expect(stderr).toContain(`Sent ${spans.length} spans to ${collector.url}: trace ${run.traceId}`);
  });

  test('has a span for each request, with the ids of its traceparent header', () => {
    for (const [index, node] of nodes.entries()) {
      const nodeSpans = spans.filter(({ kind, attributes }) => kind === KIND.client && attributes['aisbf_check.node'] === `n${index + 1}`);
      expect(nodeSpans.length).toBeGreaterThan(5);
      expect(nodeSpans.map(({ traceId, spanId }) => `00-${traceId}-${spanId}-01`).toSorted()).toEqual([...node.traceparents].toSorted());
    }
  });

  test('nests every span within the run span', () => {
    for (const { parentSpanId, startTimeUnixNano, endTimeUnixNano } of spans.filter((span) => span !== run)) {
      expect(parentSpanId).toBe(run.spanId);
      expect(BigInt(startTimeUnixNano)).toBeGreaterThanOrEqual(BigInt(run.startTimeUnixNano));
      expect(BigInt(endTimeUnixNano)).toBeGreaterThanOrEqual(BigInt(startTimeUnixNano));
      expect(BigInt(endTimeUnixNano)).toBeLessThanOrEqual(BigInt(run.endTimeUnixNano));
    }
  });

  test('has the finding on the run span, with links to the failed probes', () => {
    expect(run).toMatchObject({ name: 'run tiny', status: { code: STATUS.error, message: expect.stringContaining('n3') } });
    expect(run.events[0]).toMatchObject({ name: run.status.message, attributes: { 'aisbf_check.finding.suspects': ['node:n3'] } });
    const failed = spans.filter(({ status }) => status.code === STATUS.error && status !== run.status);
    expect(failed.map(({ attributes }) => attributes['aisbf_check.node'])).toEqual(failed.map(() => 'n3'));
    expect(new Set(idsOf(failed))).toEqual(new Set(run.links.map(({ traceId, spanId }) => `${traceId} ${spanId}`)));
    expect(failed.length).toBeGreaterThan(0);
  });

  test('follows the HTTP semantic conventions, and does not mark an expected rejection as an error', () => {
    const port = Number(new URL(nodes[0]?.url ?? '').port);
    const refused = spans.find(
      ({ attributes }) => attributes['http.response.status_code'] === '401' && attributes['server.port'] === `${port}`,
    );
    expect(refused).toMatchObject({
      name: expect.stringMatching(/^(?:GET|POST) \//),
      status: { code: STATUS.unset },
      attributes: { 'server.address': '127.0.0.1', 'peer.service': 'n1', 'aisbf_check.attempt': '1' },
    });
    expect(run.resource).toMatchObject({ 'service.name': 'aisbf-check', 'aisbf_check.cluster': 'tiny' });
  });

  test('contains no token', () => {
    expect(sent).toContain('run tiny');
    expect(sent).not.toContain(TINY_TOKEN);
  });

  test('is the same when it is sent or written from the stored record', async () => {
    await using collector = await startCollector();
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url };
    await workspace.runWith(env, 'judge', 'run.ndjson', '--report', 'otlp,otlp=traces/run.jsonl');
    expect(idsOf(collector.spans)).toEqual(idsOf(spans));
    const lines = readFileSync(join(workspace.folder, 'traces', 'run.jsonl'), 'utf8')
      .trimEnd()
      .split('\n');
    expect(idsOf(lines.flatMap((line) => spansIn(JSON.parse(line))))).toEqual(idsOf(spans));
  });
});

test('honours the standard OTEL variables and prints none of their values', async () => {
  await using collector = await startCollector({ rejectedSpans: 3 });
  const env = {
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${collector.url}/v1/traces`,
    OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Bearer%20collector-secret',
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
    OTEL_EXPORTER_OTLP_COMPRESSION: 'gzip',
    OTEL_EXPORTER_OTLP_TIMEOUT: 'timeout-secret',
    OTEL_RESOURCE_ATTRIBUTES: 'team=sre',
    OTEL_SERVICE_NAME: 'probes',
  };
  const { stderr } = await workspace.runWith(env, 'judge', STORED, '--report', 'otlp');
  expect(collector.headers[0]).toMatchObject({
    authorization: 'Bearer collector-secret',
    'content-type': 'application/json',
    'content-encoding': 'gzip',
  });
  expect(collector.spans[0]?.resource).toMatchObject({ 'service.name': 'probes', team: 'sre', 'aisbf_check.cluster': 'released-nodes' });
  expect(stderr).toContain('"rejectedSpans":3');
  expect(stderr).toContain('OpenTelemetry: Unknown value *** for OTEL_EXPORTER_OTLP_TIMEOUT');
  expect(stderr).not.toContain('secret');
});

test('sends a trace over gRPC', async () => {
  await using collector = await startGrpcCollector();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' };
  const { stderr } = await workspace.runWith(env, 'judge', STORED, '--report', 'otlp');
  expect(stderr).toContain(`Sent ${collector.spans.length} spans to ${collector.url}: trace `);
  expect(runSpanOf(collector.spans).name).toBe('run released-nodes');
});

test.for(['http/protobuf', 'grpc'])('over %s, only a collector that is not on loopback is reached through the proxy', async (protocol) => {
  await using collector = await (protocol === 'grpc' ? startGrpcCollector() : startCollector());
  await using proxy = await startForwardProxy({ hosts: { 'otel.test:4317': Number(new URL(collector.url).port) }, login: 'me:p@ss' });
  const proxyUrl = proxy.url.replace('//', '//me:p%40ss@');
  async function send(endpoint: string, variable: string): Promise<string> {
    const env = { [variable]: proxyUrl, OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_EXPORTER_OTLP_PROTOCOL: protocol };
    return (await workspace.runWith(env, 'judge', STORED, '--report', 'otlp')).stderr;
  }
  expect(await send(collector.url, 'http_proxy')).toMatch(/Sent \d+ spans/);
  expect(proxy.requests).toEqual([]);
  expect(await send('http://otel.test:4317', 'HTTP_PROXY')).toMatch(/Sent \d+ spans/);
  expect(proxy.requests).toContain('CONNECT otel.test:4317');
});

test('traces database queries, canary rows and chats without values, prompts or responses', async () => {
  await workspace.runInThisProcess('judge', STORED, '--report', 'otlp=stored.jsonl');
  const text = readFileSync(join(workspace.folder, 'stored.jsonl'), 'utf8');
  const spans = text
    .trimEnd()
    .split('\n')
    .flatMap((line) => spansIn(JSON.parse(line)));
  const byId = new Map(spans.map((span) => [span.spanId, span]));
  const parents = spans.flatMap(({ name, parentSpanId = '' }) =>
    parentSpanId === '' ? [] : [`${byId.get(parentSpanId)?.name} > ${name}`],
  );
  expect(parents).toContain('shared-database > GET /health');
  expect(parents).toContain('run released-nodes > SELECT user_api_tokens');
  expect(parents).toContain('run released-nodes > POST /api/v1/chat/completions');
  const record = readFileSync(STORED, 'utf8');
  const contents = [...record.matchAll(/"content":"([^"]{12,})"|\\"content\\":\s*\\"([^"\\]{12,})\\"/g)].map(
    ([, prompt, response]) => prompt ?? response ?? '',
  );
  expect(contents.length).toBeGreaterThan(50);
  expect(contents.filter((words) => text.includes(words))).toEqual([]);
});

test('10,000 probes are sent in batches', async () => {
  const lines = readFileSync(STORED, 'utf8').trimEnd().split('\n');
  const observed = lines.find((line) => line.includes('"type":"observed"') && line.includes('"kind":"http"')) ?? '';
  const more = Array.from({ length: 10_000 }, (_, nth) => observed.replace(/ #[0-9a-f]+/, ` #${nth}`));
  await workspace.write('large.ndjson', `${[...lines.slice(0, -1), ...more, ...lines.slice(-1)].join('\n')}\n`);
  await using collector = await startCollector();
  await workspace.runWith({ OTEL_EXPORTER_OTLP_ENDPOINT: collector.url }, 'judge', 'large.ndjson', '--report', 'otlp');
  expect(new Set(idsOf(collector.spans)).size).toBeGreaterThan(10_000);
  expect(Math.max(...collector.batches)).toBeLessThanOrEqual(512);
});

describe('a delivery failure is reported and changes neither the report nor the exit code', () => {
  test.each([
    ['nobody listens', undefined, 'ECONNREFUSED', 'Please start an OpenTelemetry collector there'],
    ['its credentials are missing', 401, 'HTTP 401', 'OTEL_EXPORTER_OTLP_HEADERS'],
    ['it has no traces at that address', 404, 'HTTP 404', 'the address before /v1/traces'],
  ])('%s', async (_, status, why, advice) => {
    await using collector = await startCollector({ status: status ?? 200 });
    const url = status === undefined ? CLOSED_URL : collector.url;
    const ran = await workspace.runWith({ OTEL_EXPORTER_OTLP_ENDPOINT: `${url}/path-secret` }, 'judge', STORED, '--report', 'otlp');
    const { stdout, exitCode } = await workspace.runInThisProcess('judge', STORED);
    expect(ran).toMatchObject({ stdout, exitCode });
    expect(ran.stderr).toContain(`Failed to send the trace to ${url}: `);
    expect(ran.stderr).toContain(why);
    expect(ran.stderr).toContain(advice);
    expect(ran.stderr).toContain(`aisbf-check judge ${STORED} --report otlp`);
    expect(ran.stderr).not.toContain('secret');
  });
});
