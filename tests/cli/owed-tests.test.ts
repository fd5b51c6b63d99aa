import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { completion, type Respond, startCluster } from '../runner/specs/scripted-cluster.js';
import { inThisProcess } from './command-line.js';

const HOME = '- { name: home, request: GET /home }';
const BOT = '- { name: bot, as: ops, chat: { model: beta/m, prompt: Hello }, expect: { content: Hi } }';
const WRITE = '- { name: write, as: probe, request: DELETE /api/u/probe/config/rotations/old }';
const ROUTE = 'routes: [{ id: shop, model: beta/m, identities: [ops], expect: { maxTokens: 50 } }]';
/** The scripted nodes serve too little for the other checks. */
const DECLARED = ['--check', 'specs,route-matrix,cost,consistency'];
const SPENDS = ['--allow', 'spends'];

/** A test changes `reply` between two commands. */
async function aTeam(specs: readonly string[], clusterKeys = '') {
  const reply: { content: string; tokens?: number | undefined } = { content: 'Hi', tokens: 5 };
  const respond: Respond = ({ method }) =>
    method === 'POST' ? completion({ content: reply.content }, { usage: reply.tokens && { total_tokens: reply.tokens } }) : {};
  const { folder, env } = await startCluster(specs.join('\n'), respond, { clusterKeys, nodeIds: ['n1', 'n2'] });
  async function run(...words: readonly string[]) {
    const { exitCode, stdout, stderr } = await inThisProcess(words, folder, { ...env, HOME: folder });
    return { exitCode, text: `${stdout}\n${stderr}`.replace(/\s+/g, ' ') };
  }
  return { reply, run, folder };
}

const ending = (exitCode: number, text: string | RegExp = '') => ({ exitCode, text: expect.stringMatching(text) });

test.for([
  ['a spec', [HOME, BOT], ''],
  ['a route', [HOME], ROUTE],
] as const)('%s without spends stops a gate, and no command that may only read', async ([, specs, keys]) => {
  const { run, folder } = await aTeam(specs, keys);
  expect(await run('gate', ...DECLARED, '--record', 'gate.ndjson')).toEqual(ending(2, 'Run it with --allow spends'));
  expect(await readFile(join(folder, 'reports/junit.xml'), 'utf8')).toMatch(/<(failure|error) /);
  expect(await run('judge', 'gate.ndjson')).toEqual(ending(2, 'Run it with --allow spends'));
  expect(await run('gate', ...DECLARED, ...SPENDS)).toEqual(ending(0));
  expect(await run('gate', '--spec', 'home')).toEqual(ending(0));
  expect(await run('diagnose', ...DECLARED)).toEqual(ending(0));
  expect(await run('nightly', ...DECLARED)).toEqual(ending(0));
});

test.for([
  ['gate', 2],
  ['diagnose', 0],
] as const)('the merged shards of %s without spends exit with %i', async ([command, exitCode]) => {
  const { run } = await aTeam([HOME, BOT]);
  for (const shard of [1, 2]) await run(command, ...DECLARED, '--seed=one', `--shard=${shard}/2`, `--record=${shard}.ndjson`);
  expect(await run('merge', '1.ndjson', '2.ndjson')).toEqual(ending(exitCode));
});

test('a gate skips a spec that lacks only mutates', async () => {
  const { run } = await aTeam([HOME, WRITE]);
  expect(await run('gate', ...DECLARED)).toEqual(ending(0, '2 of 4 passed, 2 skipped'));
});

test.for(['gate', 'nightly'])('%s has no result for a comparison with sql and no mysql', async (command) => {
  const { run } = await aTeam([HOME], 'consistency: [{ id: rows, as: ops, request: GET /rows, project: "keys(@)", sql: SELECT 1 }]');
  expect(await run(command, ...DECLARED)).toEqual(ending(2, /mysql.*Add that line to the cluster file\./));
});

test('a replay without spends fixes nothing, and says what it needs', async () => {
  const { run, reply } = await aTeam([HOME, BOT]);
  reply.content = 'No idea';
  expect(await run('gate', ...DECLARED, ...SPENDS, '--record', 'red.ndjson')).toEqual(ending(1));
  expect(await run('replay', 'red.ndjson', ...SPENDS)).toEqual(ending(1, 'STILL FAILS'));
  reply.content = 'Hi';
  const replay = await run('replay', 'red.ndjson');
  expect(replay).toEqual(ending(2, /NO RESULT 2 tests of specs .*Run it with --allow spends\./));
  expect(replay.text).not.toContain('FIXED');
  expect(await run('replay', 'red.ndjson', ...SPENDS)).toEqual(ending(0, 'FIXED finding'));
});

test("a route's excess of tokens is not repaired by a provider that stops reporting its usage", async () => {
  const { run, reply } = await aTeam([HOME], ROUTE);
  const night = () => run('nightly', ...DECLARED, ...SPENDS);
  reply.tokens = 300;
  expect(await run('gate', ...DECLARED, ...SPENDS, '--record', 'red.ndjson')).toEqual(ending(1));
  expect(await night()).toEqual(ending(1));
  reply.tokens = undefined;
  for (const later of [await run('gate', ...DECLARED, ...SPENDS), await night(), await run('replay', 'red.ndjson', ...SPENDS)]) {
    expect(later).toEqual(ending(2, 'Remove maxTokens from that route'));
    expect(later.text).not.toContain('FIXED');
  }
  expect((await run('history')).text).not.toContain('RESOLVED');
  reply.tokens = 5;
  expect(await night()).toEqual(ending(0));
  expect(await run('history')).toEqual(ending(0, 'RESOLVED'));
});

test('a night that is red for another reason resolves nothing with a test that has no result', async () => {
  const { run, reply, folder } = await aTeam([HOME], ROUTE);
  reply.tokens = 300;
  expect(await run('nightly', ...DECLARED, ...SPENDS)).toEqual(ending(1));
  reply.tokens = undefined;
  await writeFile(join(folder, 'app.yaml'), '- { name: home, request: GET /home, expect: { status: 418 } }');
  expect(await run('nightly', ...DECLARED, ...SPENDS)).toEqual(ending(1));
  const { text } = await run('history');
  expect(text).toContain('2 runs');
  expect(text).not.toContain('RESOLVED');
});
