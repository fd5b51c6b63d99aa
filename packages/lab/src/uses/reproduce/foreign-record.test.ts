import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { expect, onTestFinished, test } from 'vitest';
import { places } from '../../components/nodes/released/places.js';
import { nativeNodeHomeDir } from '../../engines/native/native-node.js';
import { clusterDocument, clusterText } from '../../generated-files/cluster-document.js';
import { safeName } from '../../support/safe-name.js';
import { labSpec } from '../../topology/lab-spec.js';
import { seededRandom } from '../../topology/seeded-random.js';
import type { WrittenSpec } from '../../topology/spec.js';

const lab = labSpec({ nodes: 1 });
const PIECES = ['..', '.', '/', '../', '\\', '~', '\0', '\n', ' ', 'C:', '%2e', '-', 'é', '\ud83d', 'node', 'x'.repeat(300), `$\{HOME}`];

test.each([1, 2, 3])("no id or release leaves the lab's folders, and no two share a folder (seed %i)", (seed) => {
  const random = seededRandom(seed);
  const piece = () => PIECES[Math.floor(random() * PIECES.length)];
  const names = [...new Set(Array.from({ length: 500 }, () => Array.from({ length: random() * 6 }, piece).join('')))];
  const homes = names.map((id) => nativeNodeHomeDir({ dir: '/lab' }, { ...lab.staging, id }));
  expect(new Set(homes.map(dirname))).toEqual(new Set(['/lab/nodes']));
  expect(new Set(homes).size).toBe(names.length);
  const { cache, release } = places();
  expect(new Set(names.map(release).map(dirname))).toEqual(new Set([cache]));
  for (const name of names) expect(safeName(name)).toMatch(/^[\w.-]{1,63}$/);
});

/** Loads a spec as a lab would, beside a file that it must not read. */
async function loadInLab(spec: WrittenSpec) {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const store = { host: '127.0.0.1', port: 1 };
  const nodes = { 'aisbf-1': 'http://127.0.0.1:2', 'staging-1': 'http://127.0.0.1:3' };
  const addresses = { entry: 'http://127.0.0.1:4', nodes, mysql: store, redis: store };
  const document = clusterDocument({ ...lab, specs: [{ name: 'recorded', as: 'ops', ...spec }] }, addresses);
  await writeFile(join(folder, 'private.json'), '{}');
  await writeFile(join(folder, 'lab.yaml'), clusterText(document));
  return loadClusterWithoutSecrets(join(folder, 'lab.yaml'));
}

const file = 'private.json';
const model = 'rotation/quick';

test.each([
  { chat: { model, file } },
  { chat: { model, prompt: { file } } },
  { chat: { model, messages: { file } } },
  { chat: { model, messages: [{ role: 'user', content: { file } }] } },
  { chat: { model, prompt: 'Hi', tools: { file } } },
  { chat: { model, prompt: 'Hi' }, expect: { contentSchema: file } },
  { request: 'GET /health', expect: { schema: { $ref: file } } },
  { request: 'POST /api/v1/audio/transcriptions', multipart: { audio: { file } } },
])('a recorded spec reads no file: %j', async (spec) => {
  await expect(loadInLab(spec)).rejects.toThrow('a spec from a run record may not name a file');
});

test('a recorded spec reads no file through a key with an invisible character', async () => {
  await expect(loadInLab({ chat: { model, prompt: { 'fi\u200ble': file } } })).rejects.toThrow('prompt.fi\u200ble: unknown key');
});

test('a recorded spec reads no variable', async () => {
  const content = `$\{PATH}`;
  const { cluster } = await loadInLab({ chat: { model, prompt: content } });
  expect(cluster.specs?.[0]?.steps[0]?.action).toMatchObject({ fields: { messages: [{ content }] } });
});
