import { EventEmitter } from 'node:events';
import { basename, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { type CliOptions, createVitest } from 'vitest/node';
import { aisbfCheck } from '../../../packages/aisbf-check/src/vitest/index.js';
import { SpecFiles } from '../../../packages/aisbf-check/src/vitest/plugin/spec-files.js';
import { aProject } from './project.js';

/** Loads a project into Vitest in this process, and runs no test. */
async function load(options: CliOptions = {}, clusterKeys = '') {
  const { folder, write } = await aProject({
    'aisbf-check.yaml': `nodes: ["http://n1.invalid"]\nspecs: [specs/]\n${clusterKeys}`,
    'specs/one.yaml': '- { name: a, tags: [smoke, slow], request: GET /, expect: { schema: ../root.json } }',
    'specs/two.yaml': '- { name: b, tags: [smoke], request: GET / }',
    'root.json': '{ "type": "object" }',
  });
  const settings = { root: folder, config: false, watch: false, includeTaskLocation: true, ...options } as const;
  const vitest = await createVitest(
    'test',
    settings,
    { plugins: aisbfCheck({ cluster: 'aisbf-check.yaml' }) },
    { stdout: new PassThrough() },
  );
  onTestFinished(() => vitest.close());
  const specFiles = await SpecFiles.include(vitest.getRootProject(), join(folder, 'aisbf-check.yaml'));
  return { vitest, specFiles, folder, write };
}

test('file filters gain the cluster file only if they select every declared test', async () => {
  const { specFiles, folder } = await load();
  expect(await specFiles.widenFilters(['specs/'])).toEqual(['specs/', join(folder, 'aisbf-check.yaml')]);
  for (const filters of [[], ['one.yaml'], ['.yaml'], ['one.yaml', join(folder, 'specs/two.yaml:1')]])
    expect(await specFiles.widenFilters(filters)).toEqual(filters);
  expect(await (await load({}, 'routes: [p/m]')).specFiles.widenFilters(['specs/'])).toEqual(['specs/']);
});

test.for([{ tagsFilter: ['smoke'] }, { listTags: true }])('with %j, the tags of specs are defined once', async (options) => {
  const { vitest } = await load({ ...options, tags: [{ name: 'slow' }] });
  expect(vitest.getRootProject().config.tags.map(({ name }) => name)).toEqual(['slow', 'smoke']);
});

test('vitest related knows the files that specs depend on', async () => {
  const { vitest, folder } = await load({ related: ['root.json'] });
  expect(vitest.config.forceRerunTriggers).toEqual(expect.arrayContaining([join(folder, 'aisbf-check.yaml'), join(folder, 'root.json')]));
});

const ALL = ['change aisbf-check.yaml', 'change one.yaml', 'change two.yaml'];

test('watch mode runs the files that a change affects', async () => {
  const { specFiles, folder, write } = await load();
  const watched: string[] = [];
  const watcher = Object.assign(new EventEmitter(), { add: (paths: string[]) => watched.push(...paths) });
  await specFiles.watch(watcher);
  expect(watched).toContain(join(folder, 'root.json'));
  const events: string[] = [];
  for (const event of ['add', 'change']) watcher.on(event, (path: string) => events.push(`${event} ${basename(path)}`));
  async function eventsAfter(path: string): Promise<string[]> {
    await watcher.listeners('change')[0]?.(join(folder, path));
    return events.splice(0);
  }

  expect(await eventsAfter('root.json')).toEqual(['change one.yaml']);
  expect(await eventsAfter('specs/two.yaml')).toEqual([]);
  for (const path of ['aisbf-check.yaml', 'checks/own.mjs']) expect(await eventsAfter(path)).toEqual(ALL);
  const two = join(folder, 'specs/two.yaml');
  specFiles.noteRun([two], { wasBlocked: true });
  expect(await eventsAfter('specs/two.yaml')).toEqual(['change two.yaml']);
  expect(await eventsAfter('root.json')).toEqual(['change one.yaml', 'change two.yaml']);
  specFiles.noteRun([...specFiles.all], { wasBlocked: true });
  for (const path of ['specs/two.yaml', 'root.json']) expect(await eventsAfter(path)).toEqual(ALL);
  specFiles.noteRun([...specFiles.all], { wasBlocked: false });
  expect(await eventsAfter('specs/two.yaml')).toEqual([]);
  specFiles.noteRun([two], { wasBlocked: true });
  await write('specs/new.yaml', '- { name: c, request: GET / }');
  expect(await eventsAfter('notes.txt')).toEqual([]);
  expect(await eventsAfter('specs/new.yaml')).toEqual(['add new.yaml']);
});

const REPRO = 'reports/reproduce-shop/repro.test.ts';
const REGRESSION = 'reports/returns/regression.test.ts';
const OWN_TESTS = ['reports/sales/sum.test.ts', 'tests/returns/regression.test.ts'];

test.for([
  { filters: [], selected: OWN_TESTS },
  { filters: ['test.ts'], selected: OWN_TESTS },
  { filters: [REPRO], selected: [REPRO] },
  { filters: ['repro.test.ts'], selected: [REPRO] },
  { filters: ['reports/returns'], selected: [REGRESSION] },
])('a test that reproduce wrote into reports runs only if a filter asks for it: $filters', async ({ filters, selected }) => {
  const { vitest, folder, write } = await load();
  for (const file of [REPRO, REGRESSION, ...OWN_TESTS]) await write(file, '');
  const files = (await vitest.getRelevantTestSpecifications(filters)).map(({ moduleId }) => moduleId);
  expect(files.filter((file) => file.endsWith('.ts')).toSorted()).toEqual(selected.map((file) => join(folder, file)));
});
