import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import type { Cluster } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { parseCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { assess } from '../../packages/aisbf-check/src/run/assess.js';
import { runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';
import { startFakeAisbf } from '../../packages/fake-aisbf/src/index.js';
import { httpServer, type TestServer } from './support/servers.js';

/** This is far longer than a response that is kept unchanged. */
const MODELS = 3_000;
const models = Array.from({ length: MODELS }, (_, nth) => `openrouter/vendor-${nth % 50}-model-${nth}`);

const described = (item: object): object => ({
  ...item,
  description: 'A model for every purpose. '.repeat(30),
  pricing: { prompt: '0.000001', completion: '0.000002' },
  architecture: { modality: 'text->text', tokenizer: 'Other' },
});

/** A node whose listings have descriptions and prices, as those of large providers do. */
const describing = (node: string, change: (item: object, nth: number) => object = described): Promise<TestServer> =>
  httpServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk);
    const headers = new Headers(
      Object.entries(request.headers).flatMap(([name, value]) => (typeof value === 'string' ? [[name, value]] : [])),
    );
    for (const name of ['connection', 'host', 'content-length', 'transfer-encoding']) headers.delete(name);
    const body = chunks.length === 0 ? {} : { body: Buffer.concat(chunks) };
    const sent = { method: request.method ?? 'GET', headers, redirect: 'manual' as const, ...body };
    const answer = await fetch(`${node}${request.url}`, sent).catch(() => undefined);
    // The node was closed at the end of the test.
    if (answer === undefined) return void response.destroy();
    const text = await answer.text();
    response.writeHead(answer.status, { 'content-type': answer.headers.get('content-type') ?? 'text/plain' });
    if (answer.status !== 200 || !/models/.test(request.url ?? '')) return void response.end(text);
    const { data, ...rest } = JSON.parse(text);
    response.end(JSON.stringify({ ...rest, data: data.map(change) }));
  });

/** Starts 3 such nodes. */
async function describedNodes(changeAt: (node: number) => (item: object, nth: number) => object) {
  const fakes = await Promise.all([1, 2, 3].map(() => startFakeAisbf({ models })));
  const proxies = await Promise.all(fakes.map(({ url }, at) => describing(url, changeAt(at + 1))));
  return {
    urls: proxies.map(({ url }) => url),
    async [Symbol.asyncDispose]() {
      for (const server of [...proxies, ...fakes]) await server[Symbol.asyncDispose]();
    },
  };
}

function clusterOf(urls: readonly string[]): Cluster {
  const nodes = urls.map((url) => `"${url}"`).join(', ');
  const text = `name: many\nnodes: [${nodes}]\nidentities: [{ id: ops, kind: global, token: "\${OPS_TOKEN}" }]\nroutes: ["rotation:chat"]\n`;
  return parseCluster(text, { file: 'many.yaml', env: { OPS_TOKEN: 'global-token' }, readFile: () => '' });
}

test('a healthy cluster with thousands of described models passes, and its record says the same', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'long-listings-'));
  await using nodes = await describedNodes(() => described);
  const record = join(folder, 'run.ndjson');
  const { document, view } = await runChecks({ cluster: clusterOf(nodes.urls), record });
  // No user is declared: that is a warning.
  expect(document.findings.map(({ id }) => id)).toEqual(['coverage-too-small']);
  expect(document.exitCode).toBe(0);
  const judged = assess(await readRecord(record), allChecks, { now: new Date(), recordPath: record });
  expect(judged.view.cases.map(({ id, result }) => [id, result])).toEqual(view.cases.map(({ id, result }) => [id, result]));
  await rm(folder, { recursive: true });
});

test('a node that lacks one model of thousands is named, with the model', async () => {
  const renamed = (item: object, nth: number): object => described(nth === 7 ? { ...item, id: 'a/renamed-model' } : item);
  await using nodes = await describedNodes((node) => (node === 3 ? renamed : described));
  const { view } = await runChecks({ cluster: clusterOf(nodes.urls), disambiguate: false });
  const differing = view.cases.filter(({ test, result }) => test.check === 'same-inventory' && result.status === 'fail');
  expect(differing.map(({ test }) => test.part)).toEqual(['models']);
  expect(differing[0]?.result.reason).toContain('a/renamed-model');
});
