import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTinyNode, TINY_TOKEN, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { startS3Server } from '../../integrations/nightly/s3-server.js';
import { startGrpcCollector } from '../../integrations/reports/otlp-collector.js';
import { install, packInto } from '../../support/tarballs.js';
import { expectDocumentedImportsToResolve } from './documented-imports.js';

/** A user's project may have these versions, which are older than the ones that this repository uses. */
const OLDER = ['vitest@3', '@opentelemetry/exporter-trace-otlp-grpc@0.57', '@aws-sdk/client-s3@3.600.0'] as const;

const SUITE = `
import { clusterTests } from 'aisbf-check/vitest';
import { expect, test } from 'vitest';

const { document } = await clusterTests({ cluster: 'aisbf-check.yaml' });
test('nothing is wrong', () => expect(document.exitCode).toBe(0));
`;

const CONFIG = `
import { aisbfCheck } from 'aisbf-check/vitest';
import { defineConfig } from 'vitest/config';

export default defineConfig({ plugins: [aisbfCheck()] });
`;

let project: string;
let node: TinyNode;

const inProject = ([program = '', ...words]: readonly string[], env: Readonly<Record<string, string>> = {}) =>
  execa(program, words, { cwd: project, preferLocal: true, env: { TINY_TOKEN, CI: '1', ...env }, reject: false });

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'aisbf-check beside '));
  node = await startTinyNode();
  await writeFile(join(project, 'package.json'), JSON.stringify({ name: 'somebody-else', private: true, type: 'commonjs' }));
  await writeFile(join(project, 'aisbf-check.yaml'), tinyClusterFile([node]));
  await install(project, ...OLDER);
  // This fails if npm finds a peer dependency conflict (ERESOLVE).
  await install(project, ...Object.values(await packInto(project)));
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  await rm(project, { recursive: true, force: true });
});

test('gate works in a project with Vitest 3', async () => {
  const { stderr, exitCode } = await inProject(['aisbf-check', 'gate']);
  expect(stderr).toMatch(/^\d+ tests, JUnit report in reports\/junit\.xml$/m);
  expect(exitCode).toBe(0);
  expect(await readFile(join(project, 'reports', 'junit.xml'), 'utf8')).toContain('name="node-health/n1/-/-/-/-"');
});

test("the user's own suite and spec files run in Vitest 3", async () => {
  await mkdir(join(project, 'tests'));
  await writeFile(join(project, 'tests', 'cluster.test.ts'), SUITE);
  await writeFile(join(project, 'vitest.config.ts'), CONFIG);
  await writeFile(join(project, 'root.yaml'), '- { name: the root answers, request: GET / }');
  await writeFile(join(project, 'aisbf-check.yaml'), `${tinyClusterFile([node])}specs: [root.yaml]\n`);
  const { stdout, exitCode } = await inProject(['vitest', 'run', '--reporter=verbose']);
  expect(stdout).toContain('node-health/n1/-/-/-/-');
  expect(stripVTControlCharacters(stdout)).toContain('root.yaml > the root answers > on n1');
  expect(exitCode).toBe(0);
});

test("sends a trace through the project's older exporter", async () => {
  await using collector = await startGrpcCollector();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' };
  const { stderr } = await inProject(['aisbf-check', 'diagnose', '--report', 'otlp'], env);
  expect(stderr).toContain(`Sent ${collector.spans.length} spans to ${collector.url}: trace `);
  const [run, ...probes] = collector.spans.toSorted((a, b) => (a.parentSpanId ?? '').length - (b.parentSpanId ?? '').length);
  expect(run?.name).toBe('run tiny');
  expect(probes.every(({ parentSpanId }) => parentSpanId === run?.spanId)).toBe(true);
});

test("uploads records through the project's older S3 client", async () => {
  await using server = await startS3Server('checks');
  const { stderr, exitCode } = await inProject(['aisbf-check', 'nightly', '--upload', 's3://checks/nights'], server.env);
  expect(stderr).toContain('s3://checks/nights');
  expect(stderr).not.toContain('Failed');
  expect(exitCode).toBe(0);
});

test('everything that the docs import or a command writes resolves, with its types', () => expectDocumentedImportsToResolve(project));
