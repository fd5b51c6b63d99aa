import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { globSync } from 'tinyglobby';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { loadCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { recordOf } from '../../../packages/aisbf-check/src/record/reader.js';
import { exitCodeOf } from '../../../packages/lab/src/uses/drill/report.js';
import { labFrom, labOnFiles, readSpecs } from '../../../packages/lab/src/uses/reproduce/index.js';
import { readScenario } from '../../../packages/lab/src/uses/scenarios/scenario-file.js';
import { updateFolder } from '../../../packages/lab/src/uses/write-specs/spec-folder.js';

const RELEASED = join(import.meta.dirname, '../../../fixtures/released');
const SUITES = join(RELEASED, '6247466b/suites');
const SCENARIOS = join(RELEASED, '6247466b/scenarios');

function valueFor(variable: string) {
  const protocol = /MYSQL|REDIS/.exec(variable)?.[0].toLowerCase() ?? 'http';
  return variable.endsWith('URL') ? `${protocol}://${variable.replaceAll('_', '-')}.example/0` : `value-of-${variable}`;
}

test.each(readdirSync(SUITES))('the spec files of the suite %s mean what 6247466b read in them', async (suite) => {
  const file = join(SUITES, suite, 'aisbf-check.yaml');
  const variables = [...readFileSync(file, 'utf8').matchAll(/\$\{(\w+)\}/g)];
  const { specs } = await loadCluster(file, Object.fromEntries(variables.map(([, name = '']) => [name, valueFor(name)])));
  const packed = readFileSync(join(RELEASED, `6247466b/records/${suite}-healthy.ndjson.gz`));
  const lines = gunzipSync(packed).toString().trim().split('\n');
  const recorded = recordOf(lines.map((line) => JSON.parse(line))).started.cluster.specs ?? [];
  expect(recorded).toHaveLength(14);
  expect(specs).toMatchObject(recorded.map((spec) => ({ ...spec, file: expect.stringContaining(spec.file ?? '') })));
});

test.each(readdirSync(SCENARIOS))('the scenario %s of 6247466b opens whole', async (name) => {
  const file = join(SCENARIOS, name);
  const written = parse(readFileSync(file, 'utf8'));
  const scenario = await readScenario(file);
  expect(scenario).toMatchObject({ name: written.name, fault: [written.fault].flat(), finding: [written.finding].flat() });
  expect(scenario.fails).toHaveLength(written.fails.length);
});

test('the rows of the drill.json of 2711c907 still give its exit code', () => {
  const { rows, exitCode } = JSON.parse(readFileSync(join(RELEASED, '2711c907/drill/drill.json'), 'utf8'));
  expect(rows).toHaveLength(4);
  expect(exitCodeOf(rows)).toBe(exitCode);
});

const readJson = (file: string) => JSON.parse(readFileSync(join(RELEASED, file), 'utf8'));
const idsOf = (items: readonly { id: string }[] = []) => items.map(({ id }) => id);

test.each(globSync('*/written/*/lab.json', { cwd: RELEASED }))('%s opens whole', async (file) => {
  const stored = readJson(file);
  const { faults, replay, shape } = await labFrom(join(RELEASED, file));
  expect(faults).toEqual(stored.faults);
  expect(replay ?? {}).toMatchObject(stored.replay ?? {});
  expect(idsOf(shape?.spec.nodes)).toEqual(idsOf(stored.spec.nodes));
  expect(shape?.spec.specs).toEqual(stored.spec.specs);
});

test.each(globSync('*/written/*/regression.json', { cwd: RELEASED }))('%s opens whole, with its specs', (file) => {
  const [recorded, from] = [readJson(file), join(RELEASED, dirname(file))];
  const specs = existsSync(join(from, 'regression.yaml')) ? readSpecs(from, 'regression.yaml') : recorded.spec.specs;
  const { replay, shape } = labOnFiles({ config: ['aisbf'], from, specs, recorded, nodeKind: 'fake' });
  expect(replay?.providers ?? []).toMatchObject(recorded.providers);
  expect(idsOf(shape?.spec.nodes)).toEqual(idsOf(recorded.spec.nodes));
  expect(shape?.spec.specs?.[0]).toMatchObject({ name: expect.any(String) });
});

test('the project that init of cce5e7f0 wrote loads with its spec and its routes', async () => {
  const env = { AISBF_TOKEN_OPS: 'token-of-ops', AISBF_TOKEN_HELPBOT: 'token-of-helpbot' };
  expect(await loadCluster(join(RELEASED, 'cce5e7f0/written/init/aisbf-check.yaml'), env)).toMatchObject({
    specs: [{ name: 'the node serves its index' }],
    routes: [{ model: 'rotation/smart' }, { model: 'rotation/support' }],
  });
});

test('the specs that --write-specs of cce5e7f0 wrote load, and count as unedited', async () => {
  const written = join(RELEASED, 'cce5e7f0/written/write-specs');
  const env = { AISBF_TOKEN_OPS: 'token-of-ops', AISBF_TOKEN_HELPBOT: 'token-of-helpbot' };
  const { specs = [] } = await loadCluster(join(written, 'aisbf-check.yaml'), env);
  expect(specs.map(({ steps }) => steps[0]?.action)).toMatchObject([{ model: 'rotation/smart' }, { model: 'rotation/support' }]);
  await using copy = await mkdtempDisposable(join(tmpdir(), 'aisbf-check-written-'));
  await cp(join(written, 'specs/app'), copy.path, { recursive: true });
  const update = await updateFolder(copy.path, [], { referenced: new Set(), stillSent: new Set() });
  expect(update).toMatchObject({ kept: [], deleted: [expect.any(String), expect.any(String)] });
});
