// The team of examples/lab has its own names, only `spends`, big and small models, and slow replies.
import { join } from 'node:path';
import type { Lab } from 'aisbf-check/lab';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';
import { createBot, SORRY } from '../../examples/lab/src/bot.js';
import { repeatIfBusy } from '../support/repeat-if-busy.js';

const team = join(import.meta.dirname, '../../examples/lab');
/** A gate sends its 75 chats almost one after the other, so the example's delay of a second would cost over a minute for each test. */
const DELAY = { delayMs: 200 };
const test = testWithLab({ cluster: join(team, 'aisbf-check.yaml'), config: join(team, 'aisbf'), script: [DELAY], timeoutMs: 600_000 });

const WARRANTY = 'How long is the warranty?';
const CORRECT = expect.stringContaining('5 years');
const [GREEN, RED, INCONCLUSIVE] = [0, 1, 2];

/** A retry would hide what the cluster returned. */
const botOf = (lab: Lab, on?: string) => createBot({ ...lab.clientOptions('helpbot', { on }), maxRetries: 0 });

async function gate(lab: Lab) {
  const { exitCode, findings } = await repeatIfBusy(
    () => lab.diagnose(),
    (diagnosis) => diagnosis.exitCode === INCONCLUSIVE,
  );
  return { exitCode, findings: findings.map(({ id, suspects }) => ({ id, suspects })) };
}

test('a healthy cluster', async ({ lab }) => {
  expect(await gate(lab)).toEqual({ exitCode: GREEN, findings: [] });
  expect(await botOf(lab).ask(WARRANTY)).toEqual(CORRECT);
});

test('every other request fails', async ({ lab }) => {
  await lab.inject('node-errors', { on: 'eu-2' });
  const replies = await Promise.all(lab.nodes.map(() => botOf(lab).ask(WARRANTY)));
  expect(replies.toSorted()).toEqual([CORRECT, CORRECT, SORRY]);
  expect(await gate(lab)).toEqual({ exitCode: RED, findings: [{ id: 'node-completions-fail', suspects: { node: ['eu-2'] } }] });
});

test('a dashboard change is not visible to the API', async ({ lab }) => {
  await lab.inject('node-on-sqlite', { on: 'eu-3' });
  expect(await botOf(lab, 'eu-3').ask(WARRANTY)).toBe(SORRY);
  expect(await botOf(lab, 'eu-1').ask(WARRANTY)).toEqual(CORRECT);
  expect(await gate(lab)).toEqual({ exitCode: RED, findings: [{ id: 'node-on-another-database', suspects: { node: ['eu-3'] } }] });
});

test('the cache returns a reply of staging', async ({ lab }) => {
  await lab.inject('shared-prefix');
  await createBot({ baseURL: `${lab.staging.url}/api/v1`, apiKey: lab.token('staging-ops') }).ask('Hi');
  expect(await botOf(lab).ask('Hi')).toContain('hello from staging');
  expect(await gate(lab)).toEqual({
    exitCode: RED,
    findings: [{ id: 'prefix-shared-with-environment', suspects: { environment: ['staging'] } }],
  });
});

test('a token works on one endpoint but not on another', async ({ lab }) => {
  await lab.inject('token-scope-mcp', { on: 'helpbot' });
  const models = await fetch(`${lab.balancer.url}/api/models`, { headers: { authorization: `Bearer ${lab.token('helpbot')}` } });
  expect([models.status, await botOf(lab).ask(WARRANTY)]).toEqual([200, SORRY]);
  expect(await gate(lab)).toEqual({ exitCode: RED, findings: [{ id: 'token-lacks-scope', suspects: { identity: ['helpbot'] } }] });
});

test('one node has a wrong key, which the spare hides from the bot', async ({ lab }) => {
  await lab.inject('node-old-provider-key', { on: 'eu-2/northwind' });
  // The gate comes first, because the bot's chat would start a cooldown.
  expect(await gate(lab)).toMatchObject({ exitCode: RED, findings: [{ suspects: { node: ['eu-2'], provider: ['northwind'] } }] });
  expect(await botOf(lab, 'eu-2').ask(WARRANTY)).toEqual(CORRECT);
});

test('one of two members that take turns gives a wrong reply', async ({ lab }) => {
  await lab.upstreams.script([DELAY, { when: { provider: 'contoso', model: 'c-8b' }, text: 'Go away.' }]);
  const bot = botOf(lab, 'eu-1');
  expect([await bot.greet(), await bot.greet()].toSorted()).toEqual(['Go away.', 'Welcome']);
  expect(await gate(lab)).toEqual({ exitCode: RED, findings: [{ id: 'spec-fails-on-component', suspects: { provider: ['contoso'] } }] });
});
