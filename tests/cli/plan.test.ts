import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { httpServer } from '../runner/support/servers.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const count = z.object({ requests: z.number(), completions: z.number() });
const planSchema = z.object({
  assumed: z.boolean(),
  cells: z.array(count.extend({ id: z.string() })),
  worstCase: count.extend({ tokens: z.number(), cost: z.number().optional() }),
});

const fileFor = (url: string, more = '') =>
  `name: shop\nnodes:\n  - { id: n1, url: "${url}" }\nidentities:\n  - { id: ops, kind: global, token: "\${TINY_TOKEN}" }\nroutes:\n  - { id: r, model: p/m, identities: [ops] }\n${more}`;

test.each(['diagnose', 'gate'])('%s --plan sends no request, writes no file and exits 0', async (command) => {
  await using place = await aWorkspace();
  await using server = await httpServer((_request, response) => response.end());
  const price = 'allow: [spends]\nbudget: { completions: 0, cost: 2, costPerMillionTokens: 10 }\n';
  await place.write('aisbf-check.yaml', fileFor(server.url, price));
  const ran = await place.run(command, '--plan');
  expect(ran).toMatchObject({ exitCode: 0, stderr: '' });
  expect(ran.stdout).toMatch(/route-matrix +1 test +at most \d+ requests, 1 chat/);
  expect(ran.stdout).toMatch(/healthy run +about \d+ requests, 1 chat\n +upper bound +at most \d+ requests/);
  expect(ran.stdout).toContain('The run adds no max_tokens to chats');
  expect(ran.stdout).toContain('is detected when the run starts');
  expect(ran.stdout).toContain('budget: 0 chats, 2 cost; the plan may need more chats');
  expect(ran.stdout).toMatch(/\d tokens, cost 0\.0\d+/);
  expect((await place.run(command, '--plan', '--all')).stdout).toContain('route-matrix/n1/ops/r/direct/-');
  expect(server.requests).toHaveLength(0);
  expect(existsSync(join(place.folder, 'reports'))).toBe(false);
});

test('without a budget, the plan gives a range, and leaves the upper bound and the checks that do not apply to --all', async () => {
  await using place = await aWorkspace();
  const specs = 'specs:\n  - { name: greets, as: ops, chat: { model: rotation/shop, prompt: Hi }, expect: { content: Hello } }\n';
  await place.write('aisbf-check.yaml', fileFor('http://127.0.0.1:9', specs).replace(/routes:\n.*\n/, ''));
  const plan = async (...options: string[]) => (await place.run('gate', '--quick', '--allow', 'spends', '--plan', ...options)).stdout;
  const [short, long] = [await plan(), await plan('--all')];
  // The spec and a control chat for each of two providers; or three providers, each of which gets the spec too.
  expect(short).toMatch(/healthy run +about \d+ to \d+ requests, 4 to 7 chats/);
  expect(short).toMatch(/1 to 3 {2}each member that a route would try gets the test's chat directly/);
  for (const text of ['upper bound  at most', 'not applicable']) expect([short.includes(text), long.includes(text)]).toEqual([false, true]);
  expect(JSON.parse(await plan('--json'))).toMatchObject({ fewest: { completions: 4 }, usual: { completions: 7 } });
});

test('a quick plan counts the tests that the quick run has, and apart from them those that a failure can add', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([one, two]));
  const { cells } = planSchema.parse(JSON.parse((await place.run('gate', '--plan', '--json')).stdout));
  await place.run('gate', '--quick', '--record', 'run.ndjson');
  const { planned } = await readRecord(join(place.folder, 'run.ndjson'));
  const [ran, leftOut] = [planned?.cells.length ?? 0, planned?.leftOut?.length ?? 0];
  expect(ran + leftOut).toBe(cells.length);
  const [quick, full] = [(await place.run('gate', '--quick', '--plan')).stdout, (await place.run('gate', '--plan')).stdout];
  expect(quick.split('\n')[0]).toBe(`tiny  ${ran} tests, and up to ${leftOut} more tests after a failure`);
  expect(quick).toMatch(/node-health +2 tests .*, and up to 4 more tests after a failure\n/);
  expect(quick).toMatch(/auth-matrix +only after a failure: up to \d+ tests\n/);
  expect(full.split('\n')[0]).toBe(`tiny  ${cells.length} tests`);
  expect(full).not.toContain('after a failure');
});

test('the plan has completions only with --allow spends', async () => {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', fileFor('http://127.0.0.1:9', 'contract: playbook\n'));
  const without = planSchema.parse(JSON.parse((await place.run('diagnose', '--plan', '--json')).stdout));
  const allowed = planSchema.parse(
    JSON.parse((await place.run('diagnose', '--plan', '--json', '--allow', 'spends', '--check', 'route-matrix')).stdout),
  );
  expect(without).toMatchObject({ assumed: false, worstCase: { completions: 0, tokens: 0 } });
  expect(allowed.worstCase.completions).toBe(1);
});

test('a run stays within its plan, even if it must detect the contract first', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([one, two]).replace('contract: aisbf-0.99\n', ''));
  const plan = planSchema.parse(JSON.parse((await place.run('diagnose', '--plan', '--json')).stdout));
  const ran = documentSchema.parse(JSON.parse((await place.run('diagnose', '--json')).stdout));
  expect(ran.spent.requests).toBeGreaterThan(0);
  expect(ran.spent.requests).toBeLessThanOrEqual(plan.worstCase.requests);
});

test('--check narrows the plan', async () => {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', fileFor('http://127.0.0.1:9'));
  const plan = planSchema.parse(JSON.parse((await place.run('diagnose', '--plan', '--json', '--check', 'node-health')).stdout));
  expect(plan.cells.map(({ id }) => id)).toEqual(['-', 'connections', 'steady'].map((part) => `node-health/n1/-/-/-/${part}`));
});

test('--check streaming plans a stream for a direct route that declares none', async () => {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', fileFor('http://127.0.0.1:9'));
  const plan = planSchema.parse(JSON.parse((await place.run('diagnose', '--plan', '--json', '--check', 'streaming')).stdout));
  expect(plan.cells.map(({ id }) => id)).toEqual(['streaming/n1/ops/r/direct/-']);
});

test('a cost budget without a price is an error in the cluster file', async () => {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', fileFor('http://127.0.0.1:9', 'budget: { cost: 2 }\n'));
  expect(await place.run('diagnose', '--plan')).toMatchObject({ exitCode: 78, stderr: expect.stringContaining('costPerMillionTokens') });
});

test('names the routes that are tried on one node first', async () => {
  await using place = await aWorkspace();
  const nodes = 'contract: playbook\nnodes: ["http://127.0.0.1:9", "http://127.0.0.2:9"]\n';
  const routes = 'routes: ["autoselect:chat-default", "alpha/chat-model"]\n';
  await place.write('aisbf-check.yaml', `${nodes}identities: [{ username: alice, token: "\${TINY_TOKEN}" }]\n${routes}`);
  const { stdout } = await place.run('diagnose', '--plan', '--allow', 'spends');
  expect(stdout.replace(/\s+/g, ' ')).toContain('Without a global token the providers behind chat-default are unknown. To avoid cooldowns');
  await place.write('aisbf-check.yaml', `${nodes}identities: [{ id: ops, kind: global, token: "\${TINY_TOKEN}" }]\n${routes}`);
  expect((await place.run('diagnose', '--plan', '--allow', 'spends')).stdout).not.toContain('unknown');
});
