import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CLOSED_URL } from '../support/closed-url.js';
import { aWorkspace, inChildProcess, type Workspace } from './command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from './tiny-node.js';

interface Received {
  readonly request: string;
  readonly authorization: string | undefined;
  readonly type: string | undefined;
  readonly body: string;
}

/** Starts a server that accepts every request, except that it rejects /refused, and rejects /busy the first time. */
async function startReceiver() {
  const received: Received[] = [];
  const server = createServer(async (request, response) => {
    let body = '';
    for await (const chunk of request) body += chunk;
    const { authorization, 'content-type': type } = request.headers;
    received.push({ request: `${request.method} ${request.url}`, authorization, type, body });
    if (request.url?.startsWith('/refused')) response.writeHead(400);
    if (request.url === '/busy' && received.length === 1) response.writeHead(503);
    response.end('text format parsing error\nin line 1\n');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address: AddressInfo | string | null = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return {
    host: `127.0.0.1:${address.port}`,
    received,
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => void server.close(() => resolve())),
  };
}

let place: Workspace;
let node: TinyNode;
beforeAll(async () => {
  place = await aWorkspace(inChildProcess);
  node = await startTinyNode({ models: false });
  await place.write('aisbf-check.yaml', tinyClusterFile([node]));
});
afterAll(async () => {
  await node[Symbol.asyncDispose]();
  await place[Symbol.asyncDispose]();
});

test('sends a report to a URL with PUT, in addition to stdout and files', async () => {
  await using server = await startReceiver();
  const ran = await place.run(
    'diagnose',
    '--record',
    'run.ndjson',
    '--report',
    `openmetrics=http://me:p%40ss@${server.host}/metrics/job/x`,
  );
  expect(ran).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('ERROR') });
  const authorization = `Basic ${Buffer.from('me:p@ss').toString('base64')}`;
  expect(server.received).toEqual([
    {
      request: 'PUT /metrics/job/x',
      authorization,
      type: 'text/plain; charset=utf-8',
      body: expect.stringContaining('aisbf_check_exit_code{cluster="tiny"} 1'),
    },
  ]);
});

test('retries if the server is busy', async () => {
  await using server = await startReceiver();
  expect(await place.run('judge', 'run.ndjson', '--report', `html=http://${server.host}/busy`)).toMatchObject({ exitCode: 1, stderr: '' });
  expect(server.received.map(({ type }) => type)).toEqual(['text/html; charset=utf-8', 'text/html; charset=utf-8']);
});

test('reports a failed upload without credentials, and keeps the exit code of the run', async () => {
  await using server = await startReceiver();
  const addresses = [`http://me:secret@${server.host}/refused?signature=secret`, `${CLOSED_URL}/metrics`];
  const ran = await place.run('judge', 'run.ndjson', '--report', `openmetrics=${addresses[0]},json=${addresses[1]}`);
  expect(ran.exitCode).toBe(1);
  expect(ran.stderr).toContain(
    `Failed to send the OpenMetrics text to http://${server.host}: HTTP 400 (text format parsing error). Please check the address`,
  );
  expect(ran.stderr).toContain(`Failed to send the JSON document to ${CLOSED_URL}: `);
  expect(ran.stderr).not.toContain('secret');
});

test('rejects an invalid or duplicate URL before any probe', async () => {
  const before = node.requests.length;
  const none = await place.runInThisProcess('diagnose', '--report', 'openmetrics=http://');
  expect(none).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining("'http://' is not a valid address") });
  const trace = await place.runInThisProcess('diagnose', '--report', 'otlp=http://collector:4318');
  expect(trace).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining('OTEL_EXPORTER_OTLP_ENDPOINT') });
  const twice = await place.run('diagnose', '--report', 'json=http://a:secret@b/,openmetrics=http://a:secret@b/');
  expect(twice).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining('to http://b: only one report can go there') });
  expect(twice.stderr).not.toContain('secret');
  expect(node.requests).toHaveLength(before);
});
