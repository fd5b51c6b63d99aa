import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type CliOptions, createVitest } from 'vitest/node';
import { aisbfCheck } from '../../../packages/aisbf-check/src/vitest/index.js';
import { setup } from '../../../packages/aisbf-check/src/vitest/plugin/global-setup-entry.js';
import { SelectedFiles } from '../../../packages/aisbf-check/src/vitest/plugin/selected-files.js';
import { setupWarnings } from '../../../packages/aisbf-check/src/vitest/plugin/setup-mistakes.js';
import { startTinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { aProject } from './project.js';

const plugin = (options = {}) => aisbfCheck({ cluster: 'aisbf-check.yaml', ...options });

async function load(options: CliOptions, plugins = plugin(), projects?: (root: string) => NonNullable<CliOptions['projects']>) {
  const node = await startTinyNode();
  onTestFinished(async () => node[Symbol.asyncDispose]());
  const { folder, read, write } = await aProject({
    'aisbf-check.yaml': `${tinyClusterFile([node], false)}specs: [a.yaml, b.yaml]`,
    'a.yaml': `- { name: good, tags: [smoke], request: GET / }
- name: bad
  tags: [smoke]
  request: GET /
  expect: { status: 418 }
- { name: good but untagged, request: GET /untagged }
- { name: other, tags: [smoke], request: GET /other }`,
    'b.yaml': '- { name: b, tags: [smoke], request: GET /b }',
  });
  const { exitCode } = process;
  vi.stubEnv('XDG_CACHE_HOME', folder);
  const stderr = new PassThrough();
  // Vitest pipes each worker into this stream. A worker that exits would end it, which cannot happen to a real stderr.
  vi.spyOn(stderr, 'end').mockReturnThis();
  const vitest = await createVitest(
    'test',
    { root: folder, config: false, watch: false, server: { deps: { external: [/dist/] } }, ...options },
    { plugins, test: projects === undefined ? {} : { projects: projects(folder) } },
    { stdout: new PassThrough().resume(), stderr },
  );
  onTestFinished(async () => {
    await vitest.close();
    vi.unstubAllEnvs();
    process.exitCode = exitCode;
  });
  function printed(): string {
    const chunk = stderr.read();
    return chunk === null ? '' : `${chunk}${printed()}`;
  }
  return { vitest, project: vitest.getRootProject(), folder, read, write, node, printed };
}

test('a filtered run sends only the selected specs, and reports their finding and their lines', async () => {
  const { vitest, read, node, printed } = await load({
    testNamePattern: '^(good.*|bad) > on n1',
    tagsFilter: ['smoke'],
    includeTaskLocation: true,
    reporters: ['junit'],
    outputFile: 'junit.xml',
  });
  const { testModules } = await vitest.start(['a.yaml']);
  const tests = testModules.flatMap(({ children }) => [...children.allTests()]);
  expect(tests.map((listed) => listed.result().state)).toEqual(['passed', 'failed', 'skipped', 'skipped', 'failed']);
  expect(tests.slice(0, -1).map(({ location }) => location?.line)).toEqual([1, 2, 6, 7]);
  expect(node.requests.filter((request) => /\/(untagged|other|b)$/.test(request))).toEqual([]);
  expect(printed()).toMatch(/^ERROR .*bad/m);
  const junit = await read('junit.xml');
  expect(junit.match(/<testcase .*/g)?.map((element) => / line="(\d+)"/.exec(element)?.[1])).toEqual(['1', '5', '6', '7', undefined]);
  expect(junit.match(/<skipped/g)).toHaveLength(2);
});

test('a shard tells its own spec files from those of other shards, and from other test files', async () => {
  const { vitest, project, folder } = await load({ shard: '1/2' }, []);
  const files = ['a.yaml', 'b.yaml', 'c.yaml'].map((name) => join(folder, name));
  const context = {
    vitest,
    project,
    injectTestProjects: async () => [],
    defineCacheKeyGenerator: vi.fn(),
    experimental_defineCacheKeyGenerator: vi.fn(),
  };
  const selected = new SelectedFiles(context, new Set(files), async () => new Set());
  const all = [...files, join(folder, 'own.test.js')].map((file) => project.createSpecification(file));
  selected.announced = await new vitest.config.sequence.sequencer(vitest).shard(all);
  const inShard = selected.announced.map(({ moduleId }) => moduleId);
  expect(selected.current()).toEqual({
    files: inShard.filter((file) => files.includes(file)).map((file) => ({ file })),
    filesOfOtherShards: files.filter((file) => !inShard.includes(file)).map((file) => ({ file })),
  });
});

test('an excluded spec file is a warning, and a second plugin in one project is an error', async () => {
  const { project, printed } = await load({ exclude: ['b.yaml'] });
  expect(printed()).toBe("Warning: the tests in b.yaml are not run, because Vitest's option exclude matches them.\n");
  expect(project.config.tags).toEqual([]);
  expect(() => setupWarnings(project, '', new Set())).toThrow('a project has it twice');
});

const EXCLUDED = "Failed to run the tests in b.yaml: Vitest's option exclude matches them (b.*).";
const excluding = (root: string) => ({ root, plugins: plugin(), test: { name: 'unit', exclude: ['**/node_modules/**', 'b.*'] } });

/** Runs Vitest as its command does, on specs that pass. */
async function start(filters: string[], ...settings: Parameters<typeof load>) {
  const { vitest, write, printed } = await load(...settings);
  for (const name of ['a', 'b']) await write(`${name}.yaml`, `- { name: ${name}, request: GET / }`);
  await vitest.start(filters);
  return { exitCode: process.exitCode ?? 0, printed: printed() };
}

test('a run without a filter fails if no project runs a spec file, and names the pattern', async () => {
  expect(await start([], {}, [], (root) => [excluding(root)])).toEqual({ exitCode: 1, printed: expect.stringContaining(EXCLUDED) });
});

test.for<[string, string[], CliOptions, boolean]>([
  ['a file', ['a.yaml'], {}, false],
  ['--project', [], { project: 'unit' }, false],
  ['-t', [], { testNamePattern: 'a' }, false],
  ['--exclude', [], { cliExclude: ['other'] }, false],
  ['another project that runs it', [], {}, true],
])('an excluded spec file fails no run with %s', async ([, filters, options, hasOther]) => {
  const other = (root: string) => ({ root, plugins: plugin({ failOn: 'error' }), test: { name: 'specs' } });
  const result = await start(filters, options, [], (root) => [excluding(root), ...(hasOther ? [other(root)] : [])]);
  expect(result).toEqual({ exitCode: 0, printed: expect.not.stringContaining('Failed to') });
});

test('the option repeats gives one warning, also with two projects', async () => {
  const projects = (root: string) => ['a', 'b'].map((name) => ({ root, plugins: plugin({ record: name }), test: { name, repeats: 5 } }));
  expect((await load({}, [], projects)).printed()).toMatch(/^Warning: specs are sent once, .* repeats .*"passes: 5 of 5"\.\n$/);
  expect((await load({})).printed()).toBe('');
});

test('two projects with the same settings get a warning, and a project without the plugin is fine', async () => {
  const { project, printed } = await load({}, [], (root) =>
    Object.entries({ a: plugin(), b: plugin(), own: [] }).map(([name, plugins]) => ({ root, plugins, test: { name } })),
  );
  expect(printed()).toMatch(/^Warning: the projects "[ab]" and "[ab]" both send all specs\..*\n$/);
  expect(() => setup(project)).not.toThrow();
});

test('a run fails if no project has the plugin, unless a filter selects projects', async () => {
  const { vitest, project } = await load({}, []);
  expect(() => setup(project)).toThrow('aisbfCheck is beside test.projects');
  vitest.config.project = ['own'];
  expect(() => setup(project)).not.toThrow();
});

test('another project has a test that reproduce wrote only if its include names it', async () => {
  const { vitest, write } = await load({}, [], (root) => [
    { root, plugins: plugin(), test: { name: 'specs', include: [] } },
    { root, test: { name: 'unit' } },
    { root, test: { name: 'incidents', include: ['reports/**/*.test.ts'] } },
  ]);
  await write('reports/reproduce-shop/repro.test.ts', '');
  const written = (await vitest.globTestSpecifications()).filter(({ moduleId }) => moduleId.endsWith('.ts'));
  expect(written.map(({ project }) => project.name)).toEqual(['incidents']);
});

test("another project keeps the application's own test in a folder named reports", async () => {
  const { vitest, write } = await load({}, [], (root) => [
    { root, plugins: plugin(), test: { name: 'specs', include: [] } },
    { root, test: { name: 'unit' } },
  ]);
  await write('reports/sales/regression.test.ts', '');
  const own = (await vitest.globTestSpecifications()).filter(({ moduleId }) => moduleId.endsWith('.ts'));
  expect(own.map(({ project }) => project.name)).toEqual(['unit']);
});
