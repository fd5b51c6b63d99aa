import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';
import { createBot, SORRY } from '../src/bot.js';

const test = testWithLab({
  cluster: 'aisbf-check.yaml',
  config: 'aisbf',
  script: [{ delayMs: 1000 }],
  nodeKind: process.env['LAB_NODES'] === 'real' ? 'real' : 'fake',
  engine: process.env['LAB_ENGINE'] === 'native' ? 'native' : 'auto',
});

test('the bot greets, and looks up an order', async ({ lab }) => {
  const bot = createBot(lab.clientOptions('helpbot'));
  expect(await bot.greet()).toContain('Welcome');
  expect(await bot.ask('Where is order 4711?')).toContain('Tuesday');
});

test('a retry hides a dead node', async ({ lab }) => {
  const bot = createBot(lab.clientOptions('helpbot'));
  await lab.inject('node-down', { on: 'eu-2' });
  for (const _node of lab.nodes) expect(await bot.ask('How long is the warranty?')).toContain('5 years');
});

test('a cut stream gives an apology', async ({ lab }) => {
  const bot = createBot(lab.clientOptions('helpbot'));
  await lab.inject('balancer-cuts-streams');
  expect(await bot.greet()).toBe(SORRY);
});

test('a node on SQLite gives an apology', async ({ lab }) => {
  const bot = createBot(lab.clientOptions('helpbot', { on: 'eu-3' }));
  await lab.inject('node-on-sqlite', { on: 'eu-3' });
  expect(await bot.ask('Hi')).toBe(SORRY);
});

test('the spare takes over when a provider is down', async ({ lab }) => {
  const bot = createBot(lab.clientOptions('helpbot'));
  await lab.inject('outage-provider', { on: 'northwind' });
  expect(await bot.ask('How long is the warranty?')).toContain('5 years');
  expect(JSON.stringify(await lab.upstreams.requests('contoso'))).toContain('warranty');
});
