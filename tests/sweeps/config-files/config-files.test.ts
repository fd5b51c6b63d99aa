import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mapValues, uniqBy } from 'es-toolkit';
import set from 'es-toolkit/compat/set';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DEFAULT_RELEASE, RELEASES } from '../../../packages/fake-aisbf/src/releases.js';
import { places } from '../../../packages/lab/src/components/nodes/released/places.js';
import { LabConfigError } from '../../../packages/lab/src/support/errors.js';
import { FILE_SCHEMAS } from '../../../packages/lab/src/team-files/aisbf-config/loader-rules.js';
import { generateModels } from '../../../packages/lab/src/team-files/aisbf-config/release-loader.js';
import { alternativesOf, type FieldSchema, modelsOf } from '../../../packages/lab/src/team-files/aisbf-config/release-models.js';
import { withConfig } from '../../../packages/lab/src/team-files/aisbf-config/with-config.js';
import { labSpec } from '../../../packages/lab/src/topology/lab-spec.js';
import { KINDS_OF_VALUE } from '../../../tools/config-differential/draw-values.js';
import { SEED } from '../../support/seed.js';

type Path = readonly (string | number)[];

const ROOT = join(import.meta.dirname, '../../..');
const SUPPORTED = RELEASES.filter(({ supported }) => supported).map(({ release }) => release);

// The key of each dictionary is `a`.
const VALID = {
  'providers.json': { providers: { a: { id: 'a', name: 'a', type: 'kilo', api_key_required: true, models: [{ name: 'chat' }] } } },
  'rotations.json': { rotations: { a: { model_name: 'a', providers: [{ provider_id: 'a', models: [{ name: 'chat', weight: 1 }] }] } } },
  'aisbf.json': { cache: { type: 'memory' } },
  'autoselect.json': { a: { model_name: 'a', description: '', fallback: 'a', available_models: [{ model_id: 'a', description: '' }] } },
};

/** These fields are in dictionaries that the models leave open. */
const UNDECLARED = [
  ...['provider_id', 'weight', 'api_key', 'models', 'models.0', 'models.0.name', 'models.0.weight'].map(
    (field) => `rotations.json rotations.a.providers.0.${field}`,
  ),
  ...[
    'auth.enabled',
    'auth.tokens',
    'server.port',
    'database.type',
    'cache.type',
    'cache.redis_port',
    'tor.enabled',
    'tor.control_port',
  ].map((field) => `aisbf.json ${field}`),
].map((field) => field.split(/ |(?<!^\w+)\./).map((key) => (key === '0' ? 0 : key)));

const SPELLINGS = [' 12 ', '1_000', '+5', '-5', '5.0', '5.', '.5', '1e3', '0x10', '1,5', 'inf', 'Yes', 'OFF', ' true', 1, 2, -1, false];

function pathsIn(schema: FieldSchema, release: string, path: Path): readonly Path[] {
  const inner = alternativesOf(schema, modelsOf(release)).flatMap(({ properties = {}, items, additionalProperties }) => [
    ...Object.entries(properties).flatMap(([key, field]) => pathsIn(field, release, [...path, key])),
    ...(items === undefined ? [] : pathsIn(items, release, [...path, 0])),
    ...(typeof additionalProperties === 'object' ? pathsIn(additionalProperties, release, [...path, 'a']) : []),
  ]);
  return [path, ...inner];
}

function casesFor(release: string) {
  const paths = [...Object.entries(FILE_SCHEMAS).flatMap(([name, schema]) => pathsIn(schema, release, [name])), ...UNDECLARED];
  const scalars = ['cache_ttl', 'rate_limit', 'api_key_required'].map((key) => ['providers.json', 'providers', 'a', key]);
  return [
    ...paths.flatMap((path) => [...KINDS_OF_VALUE, ...(path.length > 1 ? [undefined] : [])].map((value) => ({ path, value }))),
    ...scalars.flatMap((path) => SPELLINGS.map((value) => ({ path, value }))),
  ].map(({ path, value }) => ({
    name: `${path.join(' ')} = ${JSON.stringify(value)}`,
    files: mapValues(set(structuredClone(VALID), path, value), (content) => JSON.stringify(content)),
  }));
}

function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-files-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function write(folder: string, files: Record<string, string>, before: Record<string, string> = {}) {
  for (const [name, text] of Object.entries(files)) if (text !== before[name]) writeFileSync(join(folder, name), text);
}

function loads(folder: string, release: string) {
  try {
    withConfig(labSpec({ nodes: 1, release }), folder);
    return true;
  } catch (error) {
    if (error instanceof LabConfigError) return false;
    throw error;
  }
}

const loaderOf = (release: string) => readFileSync(join(places().release(release), 'aisbf/config.py'), 'utf8');

// Releases whose loaders are the same file give the same results.
describe.each(uniqBy([DEFAULT_RELEASE, ...SUPPORTED], loaderOf))('the loader of %s', (release) => {
  test('has the models in releases/config-schemas', () => {
    expect(modelsOf(release)).toEqual(generateModels({ release, python: places().python, folder: places().share(release) }));
  });

  test('takes the same files as our reader, for each field with each kind of value', async () => {
    const cases = casesFor(release);
    const home = temporaryFolder();
    const { stdout } = await execa(places().python, ['-B', join(import.meta.dirname, 'load-each.py')], {
      input: [mapValues(VALID, (content) => JSON.stringify(content)), ...cases.map(({ files }) => files)]
        .map((files) => JSON.stringify(files))
        .join('\n'),
      cwd: home,
      env: { HOME: home, PYTHONPATH: places().release(release) },
    });
    const [control, ...verdicts] = JSON.parse(stdout.split('\n').at(-1) ?? '');
    const folder = temporaryFolder();
    const disagreements = cases.flatMap(({ name, files }, index) => {
      write(folder, files, cases[index - 1]?.files);
      return loads(folder, release) === verdicts[index] ? [] : [`${name}: AISBF ${verdicts[index] ? 'loads' : 'rejects'} it`];
    });
    expect(control).toBe(true);
    expect(verdicts.filter((verdict: boolean) => !verdict).length).toBeGreaterThan(1000);
    expect(disagreements).toEqual([]);
  });
});

test("on released nodes, the loader's own error is the result, with file and line and without the value", () => {
  const folder = temporaryFolder();
  const files = set(structuredClone(VALID), ['providers.json', 'providers', 'a', 'cache_ttl'], 'PRIVATE');
  write(
    folder,
    mapValues(files, (content) => JSON.stringify(content, null, 1)),
  );
  const read = () => withConfig(labSpec({ nodes: 1 }), folder, { nodeKind: 'real' });
  expect(read).toThrow(/providers.json:13:17: providers.a.cache_ttl: .*ProviderConfig.cache_ttl: Input should be a valid integer/s);
  expect(read).not.toThrow('PRIVATE');
});

test('both kinds of lab agree with the release on generated files', async () => {
  const count = 1;
  const words = ['tools/run.mjs', 'config-differential', '--seed', String(SEED), '--count', String(count)];
  const { all } = await execa(process.execPath, words, { cwd: ROOT, reject: false, all: true });
  expect(all).toContain(`${count} of ${count} folders agree`);
});
