import { join } from 'node:path';
import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, type CommandOutput } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const documentOf = ({ stdout }: CommandOutput) => documentSchema.parse(JSON.parse(stdout));
const routes = ['p1', 'p2'].map((provider) => `{ id: ${provider}, model: ${provider}/m, identities: [ops] }`).join(', ');

test('the merged records of shards give the same results as an unsharded run', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode({ models: false });
  await using three = await startTinyNode();
  const file = await place.write('c.yaml', `${tinyClusterFile([one, two, three])}routes: [${routes}]\n`);
  const shard = (part: string, record: string) =>
    place.run('diagnose', '--cluster', file, '--shard', part, '--seed', 'run-1', '--record', record, '--json');

  const parts = [await shard('1/3', '1.ndjson'), await shard('2/3', '2.ndjson'), await shard('3/3', '3.ndjson')];
  expect(parts.map((part) => documentOf(part).shard)).toEqual([1, 2, 3].map((index) => ({ index, of: 3 })));
  expect(parts.flatMap((part) => documentOf(part).findings.map(({ id }) => id))).toEqual(['shard-fails']);

  const merged = await place.run('merge', '1.ndjson', '2.ndjson', '3.ndjson', '--record', 'all.ndjson', '--json');
  const whole = documentOf(await place.run('diagnose', '--cluster', file, '--no-disambiguate', '--record', 'whole.ndjson', '--json'));
  expect(merged.exitCode).toBe(1);
  expect(documentOf(merged)).toMatchObject({
    record: 'all.ndjson',
    findings: whole.findings.map(({ id, culprits }) => ({ id, culprits })),
  });
  const casesOf = async (name: string) => assessOnItsDay(await readRecord(join(place.folder, name)), allChecks).view.cases;
  const [ofMerged, ofWhole] = [await casesOf('all.ndjson'), await casesOf('whole.ndjson')];
  // Every test case has the same result in both runs, unless a run reports that it was starved of CPU.
  const starved = new Set([...ofMerged, ...ofWhole].filter(({ result }) => result.code === 'observer-failed').map(({ id }) => id));
  const resultsOf = (cases: typeof ofWhole) =>
    cases.map(({ id, result }) => (starved.has(id) ? id : `${id} ${result.status} ${result.code}`)).toSorted();
  expect(resultsOf(ofMerged)).toEqual(resultsOf(ofWhole));
  const summariesOf = ({ checks }: typeof whole) => checks.filter(({ id }) => ![...starved].some((one) => one.startsWith(`${id}/`)));
  expect(summariesOf(documentOf(merged))).toEqual(summariesOf(whole));
  expect(documentOf(await place.run('judge', 'all.ndjson', '--json'))).toEqual(documentOf(merged));
  expect((await readRecord(join(place.folder, 'all.ndjson'))).merged?.parts).toHaveLength(3);

  const gap = await place.run('merge', '1.ndjson', '3.ndjson');
  expect(gap.stdout).toMatch(/^INCOMPLETE {2}Shard 2 of 3 is missing: /);
});

test('one shard sends all chats of a project that has only a spec, and the others pass and say why they are empty', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('bot.yaml', '- { name: chat, as: ops, chat: { model: rotation/support, prompt: Hello } }');
  await place.write('aisbf-check.yaml', `${tinyClusterFile([node])}specs: [bot.yaml]\nrequire: [specs]\n`);
  const gate = (...words: string[]) => place.run('gate', '--allow', 'spends', ...words);
  const shard = (index: number) => gate('--shard', `${index}/3`, '--seed', 'x', '--record', `${index}.ndjson`);
  const chatCount = (): number => node.requests.filter((request) => request.includes('/chat/')).length;

  for (const index of [2, 3]) expect(await shard(index)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('It is empty') });
  expect(chatCount()).toBe(0);
  await shard(1);
  expect(chatCount()).toBeGreaterThan(0);

  const merged = documentOf(await place.run('merge', '1.ndjson', '2.ndjson', '3.ndjson', '--json'));
  const whole = documentOf(await gate('--no-disambiguate', '--json'));
  expect(merged.missingShards).toBeUndefined();
  expect(merged).toMatchObject({ exitCode: whole.exitCode, findings: whole.findings.map(({ id }) => ({ id })) });
});

test.each([
  [['diagnose', '--shard', '1/2'], 'Please give all shards of a run the same seed, such as --seed'],
  [['diagnose', '--shard', '3/2', '--seed', 'x'], "'3/2' is not a valid shard: write 1/3, 2/3, 3/3."],
  [['diagnose', '--vantage', 'the office'], "'the office' is not a valid name"],
  [['merge', 'a.ndjson'], 'Failed to merge: only one record was given.'],
  [['merge', 'a.ndjson', 'b.ndjson', '--record', 'a.ndjson'], 'a.ndjson is one of the records to read.'],
  [['merge', 'a.ndjson', 'b.ndjson'], 'Failed to read the run record'],
])('%j is a usage error', async (words, said) => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', `${tinyClusterFile([node])}routes: [${routes}]\n`);
  const ran = await place.run(...words);
  expect(ran.stderr).toContain(said);
  expect({ exitCode: ran.exitCode, stdout: ran.stdout }).toEqual({ exitCode: 64, stdout: '' });
});
