import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import type { Lab } from 'aisbf-check-lab';
import { testWithLab } from 'aisbf-check-lab/vitest';
import { afterAll, expect } from 'vitest';
import { parse } from 'yaml';
import { followSpecs } from '../../packages/lab/src/commands/follow-specs.js';
import { labClusterText } from '../../packages/lab/src/team-files/cluster-file/lab-cluster-file.js';
import { chatAs } from './client.js';

const CLUSTER = `
nodes: [{ id: eu-1, url: "http://eu-1.invalid" }, { id: eu-2, url: "http://eu-2.invalid" }]
identities: [{ username: helpbot, role: admin, token: { file: no-such-file } }]
limits: { chatsPerMinute: 1, maxAnswerTokens: 500 }
specs:
  - specs/
  - { name: knows the warranty, as: helpbot, chat: { model: northwind/big, prompt: "Warranty?" }, expect: { content: { contains: 5 years } } }
`;
const HOUR_MS = 3_600_000;

const folder = await mkdtemp(join(tmpdir(), 'cluster-option-'));
afterAll(() => rm(folder, { recursive: true }));
const cluster = join(folder, 'aisbf-check.yaml');
const specOf = (prompt: string, content: string, model = 'northwind/big'): string =>
  JSON.stringify([{ name: prompt, as: 'helpbot', chat: { model, prompt }, expect: { content } }]);
await mkdir(join(folder, 'specs'));
await writeFile(join(folder, 'specs/hours.yaml'), specOf('Open?', 'Monday'));
await writeFile(cluster, CLUSTER);

const test = testWithLab({ cluster, engine: 'native', script: [{ when: { contains: 'Slowly' }, text: 'Late.', delayMs: HOUR_MS }] });

const ask = async (lab: Lab, prompt: string) => (await chatAs(lab, lab.node('eu-2').url, 'helpbot', 'northwind/big', prompt)).text;

test("the replies that the specs expect stay behind the caller's rules", async ({ lab }) => {
  expect(await ask(lab, 'Warranty?')).toContain('5 years');
  await lab.upstreams.script([{ when: { contains: 'bike' }, text: '2 years' }]);
  expect(await ask(lab, 'Warranty? Of a bike.')).toContain('2 years');
  expect(await ask(lab, 'Warranty? Of a car.')).toContain('5 years');
});

test('script keeps the cached replies, and clearCache deletes them', async ({ lab }) => {
  await ask(lab, 'Warranty?');
  await lab.upstreams.script([{ text: 'None.' }]);
  expect(await ask(lab, 'Warranty?')).toContain('5 years');
  await lab.clearCache();
  expect(await ask(lab, 'Warranty?')).toContain('None.');
});

test("diagnose runs the file's specs, with spends and no further permission", async ({ lab }) => {
  await lab.upstreams.script([{ when: { contains: 'Warranty' }, text: 'None.' }]);
  const record = join(folder, 'run.ndjson');
  expect(await lab.diagnose({ checks: ['specs'], record })).toMatchObject({ exitCode: 1, findings: [{ specs: ['knows the warranty'] }] });
  expect(await readFile(record, 'utf8')).toContain('"allow":["spends"]');
});

test('a reset keeps a delayed reply out of the cache, and restarts no node', async ({ lab }) => {
  // A connection to the node's own port ends with its process.
  const { host, port } = lab.node('eu-2').own;
  const socket = connect(port, host).resume();
  await once(socket, 'connect');
  const underWay = ask(lab, 'Slowly');
  await expect.poll(() => lab.upstreams.requests('northwind')).toContainEqual(expect.objectContaining({ model: 'big' }));
  await lab.reset();
  expect(await underWay).toContain('Late.');
  expect(socket.destroyed).toBe(false);
  socket.destroy();
  await lab.upstreams.script([{ text: 'Next test.' }]);
  expect(await ask(lab, 'Slowly')).toContain('Next test.');
});

test('a reset also waits for a chat that has not reached its provider yet', async ({ lab }) => {
  const node = lab.node('eu-2');
  // The node looks into the cache before it calls the provider.
  node.wires.redis.delay(400);
  const underWay = ask(lab, 'Slowly');
  await expect.poll(() => node.wires.client.unanswered).toBe(1);
  const resetting = lab.reset();
  await underWay.finally(() => node.wires.redis.revert());
  await resetting;
  await lab.upstreams.script([{ text: 'Next test.' }]);
  expect(await ask(lab, 'Slowly')).toContain('Next test.');
});

test('the command follows changed and new specs, and keeps the rules of the script', async ({ lab }) => {
  const logged: string[] = [];
  const save = (name: string, text: string) => writeFile(join(folder, 'specs', name), text);
  const options = { copy: join(folder, 'copy.txt'), origin: { options: {} }, log: (line: string) => logged.push(line) };
  await using _following = followSpecs(lab, { ...(await loadClusterWithoutSecrets(cluster)), path: cluster }, options);
  await lab.upstreams.script([{ when: { contains: 'Warranty' }, text: 'None.' }]);
  expect(await ask(lab, 'Open?')).toContain('Monday');

  await save('hours.yaml', '- [broken');
  expect(await ask(lab, 'Open? Today?')).toContain('Monday');
  await save('hours.yaml', specOf('Open?', 'Friday'));
  await expect.poll(() => ask(lab, 'Open?')).toContain('Friday');
  await save('new.yaml', specOf('Where?', 'Vienna'));
  await expect.poll(() => ask(lab, 'Where?')).toContain('Vienna');
  expect(await ask(lab, 'Warranty?')).toContain('None.');
  expect(logged).toEqual([]);

  await save('new.yaml', specOf('Where?', 'Vienna', 'contoso/small'));
  await expect.poll(() => logged).toContainEqual(expect.stringContaining('Please start the lab again.'));
});

test("a lab copies the team's limits, but not its pace", async ({ lab }) => {
  const { limits } = parse(labClusterText(lab, { ...(await loadClusterWithoutSecrets(cluster)), path: cluster }, {}));
  expect(limits).toEqual({ maxAnswerTokens: 500 });
});
