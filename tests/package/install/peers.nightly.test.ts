import { mkdir, mkdtemp, mkdtempDisposable, readFile, rm, writeFile } from 'node:fs/promises';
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

/** The registry gives the newest release of each, which may be newer than that of our lock file. */
const PEERS = ['vitest', '@opentelemetry/exporter-trace-otlp-grpc', '@aws-sdk/client-s3'] as const;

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
  await install(project, ...PEERS);
  // This fails if npm finds a peer dependency conflict (ERESOLVE).
  await install(project, ...Object.values(await packInto(project)));
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  await rm(project, { recursive: true, force: true });
});

test('gate works in a project with Vitest', async () => {
  const { stderr, exitCode } = await inProject(['aisbf-check', 'gate']);
  expect(stderr).toMatch(/^\d+ tests, JUnit report in reports\/junit\.xml$/m);
  expect(exitCode).toBe(0);
  expect(await readFile(join(project, 'reports', 'junit.xml'), 'utf8')).toContain('name="node-health/n1/-/-/-/-"');
});

test("the user's own suite and spec files run in Vitest", async () => {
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

test("sends a trace through the project's own exporter", async () => {
  await using collector = await startGrpcCollector();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' };
  const { stderr } = await inProject(['aisbf-check', 'diagnose', '--report', 'otlp'], env);
  expect(stderr).toContain(`Sent ${collector.spans.length} spans to ${collector.url}: trace `);
  const [run, ...probes] = collector.spans.toSorted((a, b) => (a.parentSpanId ?? '').length - (b.parentSpanId ?? '').length);
  expect(run?.name).toBe('run tiny');
  expect(probes.every(({ parentSpanId }) => parentSpanId === run?.spanId)).toBe(true);
});

test("uploads records through the project's own S3 client", async () => {
  await using server = await startS3Server('checks');
  const { stderr, exitCode } = await inProject(['aisbf-check', 'nightly', '--upload', 's3://checks/nights'], server.env);
  expect(stderr).toContain('s3://checks/nights');
  expect(stderr).not.toContain('Failed');
  expect(exitCode).toBe(0);
});

test('everything that the docs import or a command writes resolves, with its types', () => expectDocumentedImportsToResolve(project));

test('beside an older Vitest and msw the commands work, and the plugin and mockAisbf name what they need', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'aisbf-check older '));
  const options = { cwd: folder.path, preferLocal: true, env: { TINY_TOKEN, CI: '1' }, reject: false };
  await writeFile(join(folder.path, 'package.json'), '{}');
  await writeFile(join(folder.path, 'aisbf-check.yaml'), tinyClusterFile([node]));
  await writeFile(join(folder.path, 'vitest.config.mjs'), CONFIG);
  await install(folder.path, 'vitest@4', 'msw@2');
  await install(folder.path, ...Object.values(await packInto(folder.path)));

  expect(await execa('aisbf-check', ['gate'], options)).toMatchObject({ exitCode: 0 });
  expect((await execa('vitest', ['run'], options)).stderr).toMatch(/Vitest 4\.\S+ is too old\. Please update to Vitest 5/);
  const mock = "import('aisbf-check/fake/msw').then(({ mockAisbf }) => mockAisbf())";
  expect((await execa(process.execPath, ['--eval', mock], options)).stderr).toMatch(/msw 2\.\S+ is too old\. Please update to msw 3/);
});
