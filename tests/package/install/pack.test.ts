import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { reportFormats } from '../../../packages/aisbf-check/src/report/registry.js';
import { startTinyNode, TINY_TOKEN, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { resultsIn } from '../../integrations/reports/allure-results.js';
import { installLocked, packInto } from '../../support/tarballs.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
/** The size limits for an install of the core package. */
const MAX_PACKAGES = 115;
const MAX_BYTES = 66 * 2 ** 20;

const lockfile = z.object({ packages: z.record(z.string(), z.unknown()) });
const typesOfExport = z.union([z.string(), z.object({ types: z.string() }).transform(({ types }) => types)]);
const manifest = z.object({ exports: z.record(z.string(), typesOfExport), types: z.string().optional(), typesVersions: z.unknown() });

let project: string;
let node: TinyNode;
let files: readonly string[];
let tarballs: Awaited<ReturnType<typeof packInto>>;

/** Returns the class name and name of every test case in a JUnit report. */
const testCasesIn = (xml: string): readonly string[] =>
  [...xml.matchAll(/<testcase\b[^>]*>/g)].map(([tag]) => `${/ classname="([^"]*)"/.exec(tag)?.[1]} ${/ name="([^"]*)"/.exec(tag)?.[1]}`);

const inProject = (command: string, ...words: readonly string[]) =>
  execa(command, words, { cwd: project, preferLocal: true, env: { TINY_TOKEN, CI: '1' }, reject: false });

/** Yarn and Bun look up a dependency even if it is bundled, and npm installs a peer unless it is optional. */
async function ourNamesToLookUp(name: keyof typeof tarballs): Promise<readonly string[]> {
  const { stdout } = await execa('tar', ['xzOf', tarballs[name], 'package/package.json']);
  const { dependencies, optionalDependencies, peerDependencies = {}, peerDependenciesMeta } = JSON.parse(stdout);
  const requiredPeers = Object.keys(peerDependencies).filter((peer) => peerDependenciesMeta?.[peer]?.optional !== true);
  return [...Object.keys({ ...dependencies, ...optionalDependencies }), ...requiredPeers].filter((other) => other in tarballs);
}

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'aisbf-check-pack-'));
  node = await startTinyNode();
  tarballs = await packInto(project);
  files = (await execa('tar', ['tzf', tarballs['aisbf-check']])).stdout.split('\n').map((path) => path.replace('package/', ''));
  await writeFile(join(project, 'package.json'), JSON.stringify({ name: 'somebody-else', private: true, type: 'module' }));
  await writeFile(join(project, 'aisbf-check.yaml'), tinyClusterFile([node]));
  await installLocked(project, tarballs['aisbf-check']);
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  await rm(project, { recursive: true, force: true });
});

test('the tarball contains the runtime files and no sources, tests or fixtures', () => {
  for (const needed of [
    'data/aisbf-words.txt',
    'dist/cli/main.js',
    'dist/vitest/runner-entry.js',
    'schema/cluster.schema.json',
    'schema/specs.schema.json',
    'schema/document.schema.json',
    'LICENSE',
    'SECURITY.md',
    'README.md',
  ]) {
    expect(files).toContain(needed);
  }
  expect(files.filter((path) => /^(src|tests|fixtures|reports|node_modules)\//.test(path))).toEqual([]);
});

test.each(['aisbf-check', 'aisbf-check-lab', 'aisbf-check-nightly', 'fake-aisbf'] as const)(
  '%s: every entry point has its code and its types',
  async (name) => {
    const local = { cwd: join(root, 'tools', 'test-deps'), preferLocal: true };
    await execa('publint', ['--strict', tarballs[name]], local);
    await execa('attw', [tarballs[name], '--profile', 'esm-only'], local);
    // With `"module": "commonjs"`, TypeScript 5 resolves as Node.js 10 did, and ignores `exports`.
    await execa('attw', [tarballs[name], '--profile', 'strict', '--ignore-rules', 'cjs-resolves-to-esm'], local);
  },
);

test.each(['.', 'packages/aisbf-check', 'packages/lab', 'packages/nightly', 'packages/fake-aisbf'])(
  'the package.json in %s names the same types for CommonJS as for ES modules',
  async (folder) => {
    const { exports, types, typesVersions } = manifest.parse(JSON.parse(await readFile(join(root, folder, 'package.json'), 'utf8')));
    const { '.': main, './package.json': _itself, ...subpaths } = exports;
    expect(types).toBe(main);
    const expected = Object.entries(subpaths).map(([subpath, file]) => [subpath.slice('./'.length), [file]]);
    expect(typesVersions).toEqual({ '*': Object.fromEntries(expected) });
  },
);

test('the core package stays within its size limits', async () => {
  const modules = join(project, 'node_modules');
  const { packages } = lockfile.parse(JSON.parse(await readFile(join(modules, '.package-lock.json'), 'utf8')));
  expect(Object.keys(packages).length).toBeLessThanOrEqual(MAX_PACKAGES);
  const { stdout } = await execa('du', ['-sb', modules]);
  expect(Number.parseInt(stdout, 10)).toBeLessThanOrEqual(MAX_BYTES);
});

test.each([
  ['lab', 'aisbf-check-lab'],
  ['history', 'aisbf-check-nightly'],
])('%s without its packages says how to add them from a clone, before any probe', async (command, missing) => {
  const { stdout, stderr, exitCode } = await inProject('aisbf-check', ...command.split(' '));
  expect(stderr).toBe(
    `Failed to run ${command}: ${missing} is not installed. Please run npm run pack in a clone of aisbf-check, then the install command that it prints`,
  );
  expect({ stdout, exitCode }).toEqual({ stdout: '', exitCode: 70 });
  expect(node.requests).toEqual([]);
});

test('writes every report format without additional packages', async () => {
  const record = join(root, 'fixtures/records/0.99.87-healthy.ndjson');
  const reports = reportFormats.map((format) => `${format}=written/${format}`).join(',');
  const { stderr, exitCode } = await inProject('aisbf-check', 'judge', record, '--report', reports);
  expect({ stderr, exitCode }).toEqual({ stderr: '', exitCode: 0 });
  expect((await readdir(join(project, 'written'))).sort()).toEqual([...reportFormats].sort());
});

test('gates without Vitest, and writes JUnit and Allure results', async () => {
  const gate = ['aisbf-check', 'gate', '--json', '--allure', 'allure', '--junit'] as const;
  const { stdout, stderr, exitCode } = await inProject(...gate, 'without-vitest.xml');
  expect(stderr).toMatch(/^(\d+) tests, JUnit report in without-vitest\.xml, Allure results in allure$/m);
  expect(documentSchema.parse(JSON.parse(stdout))).toMatchObject({ verdict: 'warn', exitCode: 0 });
  expect(exitCode).toBe(0);
  expect(testCasesIn(await readFile(join(project, 'without-vitest.xml'), 'utf8'))).toContain('node-health node-health/n1/-/-/-/-');
  expect(resultsIn(join(project, 'allure')).get('node-health/n1/-/-/-/-')).toMatchObject({ status: 'passed' });
});

test('the lab installs beside the core package, and needs no fake-aisbf from a registry', async () => {
  // This is checked before the install, so that npm never requests that name from a registry.
  expect(await ourNamesToLookUp('aisbf-check-lab')).toEqual([]);
  await installLocked(project, tarballs['aisbf-check-lab']);
  expect(await readdir(join(project, 'node_modules/aisbf-check-lab/dist/node_modules'))).toEqual(['fake-aisbf']);
});

test.each(['aisbf-check', 'aisbf-check-nightly', 'fake-aisbf'] as const)(
  '%s makes no package manager look up a name of ours',
  async (name) => {
    expect(await ourNamesToLookUp(name)).toEqual([]);
  },
);

test('runs gate from the node_modules of another project', async () => {
  const { stdout, stderr, exitCode } = await inProject('aisbf-check', 'gate', '--json');
  expect(stderr).not.toContain('Failed');
  expect(documentSchema.parse(JSON.parse(stdout))).toMatchObject({ verdict: 'warn', exitCode: 0 });
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/^\d+ tests, JUnit report in reports\/junit\.xml$/m);
});

test('traces need no additional package except for gRPC, where the error names it', async () => {
  const diagnose = ['aisbf-check', 'diagnose', '--report'];
  await inProject('env', ...diagnose, 'otlp=trace.jsonl');
  expect(await readFile(join(project, 'trace.jsonl'), 'utf8')).toContain('"name":"run tiny"');
  const { stderr, exitCode } = await inProject('env', 'OTEL_EXPORTER_OTLP_PROTOCOL=grpc', ...diagnose, 'otlp');
  expect(stderr).toMatch(/is not installed\. Please run npm install --save-dev @opentelemetry\/exporter-trace-otlp-grpc@\S+$/m);
  expect(exitCode).toBe(0);
});

test('writes Allure results that contain no installation path', async () => {
  const { stderr, exitCode } = await inProject('aisbf-check', 'gate', '--allure', 'allure');
  expect({ stderr, exitCode }).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('Allure results in allure') });
  const results = resultsIn(join(project, 'allure'));
  expect(results.get('node-health/n1/-/-/-/-')).toMatchObject({ status: 'passed', historyId: 'node-health/n1/-/-/-/-' });
  expect(JSON.stringify([...results.values()])).not.toContain('node_modules');
});

test('is a library with types', async () => {
  const script =
    "import { runChecks } from 'aisbf-check';\nimport { defineCheck } from 'aisbf-check/checks';\nimport { defineFault, startLab } from 'aisbf-check-lab';\nprocess.stdout.write([defineCheck, defineFault, runChecks, startLab].map((it) => typeof it).join(' '));";
  await writeFile(join(project, 'library.mjs'), script);
  const { stdout } = await inProject(process.execPath, 'library.mjs');
  expect(stdout).toBe('function function function function');
  const installed = join(project, 'node_modules', 'aisbf-check');
  const { exports } = JSON.parse(await readFile(join(installed, 'package.json'), 'utf8'));
  const types = await readFile(join(installed, exports['.'].types), 'utf8');
  expect(types).toContain('runChecks');
});
