import { expect, test } from 'vitest';
import type { Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import { RESERVED_TOKENS_PER_CHAT } from '../../packages/aisbf-check/src/record/tokens-of.js';
import { BudgetLedger } from '../../packages/aisbf-check/src/runner/scheduler/budget.js';
import { clusterOf, outcomesOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { chat, completion, get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

const one = chat(node('n1'), 'direct', ['p']);
const answered = (body: unknown): Outcome => ({
  kind: 'answered',
  answer: { kind: 'http', status: 200, headers: {}, body: JSON.stringify(body), truncated: false, headersMs: 1 },
});

test('a chat reserves its worst-case tokens, and its response settles them', () => {
  const ledger = new BudgetLedger({ tokens: RESERVED_TOKENS_PER_CHAT + 10 });
  expect(ledger.charge(one)).toBeUndefined();
  expect(ledger.charge(one)).toContain('tokens is not enough');
  ledger.settle(one, answered(completion));
  expect(ledger.spent).toEqual({ requests: 1, completions: 1, tokens: 2 });
  expect(ledger.charge(one)).toBeUndefined();
});

test('a reservation stands if no usage is reported, and a chat that was never sent costs nothing', () => {
  const ledger = new BudgetLedger({ tokens: 2 * RESERVED_TOKENS_PER_CHAT });
  ledger.charge(one);
  ledger.settle(one, answered({ no: 'usage' }));
  expect(ledger.spent.tokens).toBe(RESERVED_TOKENS_PER_CHAT);
  ledger.charge(one);
  ledger.settle(one, { kind: 'unanswered', class: 'headers-timeout', message: '' });
  expect(ledger.spent.tokens).toBe(2 * RESERVED_TOKENS_PER_CHAT);
  expect(ledger.charge(one)).toBeDefined();
  const other = new BudgetLedger({ tokens: RESERVED_TOKENS_PER_CHAT });
  other.charge(one);
  other.settle(one, { kind: 'unanswered', class: 'refused', message: '' });
  expect(other.spent.tokens).toBe(0);
});

test('a longer prompt reserves more', () => {
  const long = { ...one, body: { messages: [{ role: 'user', content: 'word '.repeat(500) }], max_tokens: 1000 } };
  const ledger = new BudgetLedger();
  ledger.charge(long);
  expect(ledger.spent.tokens).toBeGreaterThan(3500);
});

test('cost follows from the price, and reads continue when the budget is used up', () => {
  const ledger = new BudgetLedger({ cost: 0.01, costPerMillionTokens: 30 });
  expect(ledger.charge(one)).toBeUndefined();
  expect(ledger.charge(one)).toContain('the budget of 0.01 is not enough');
  expect(ledger.charge(get(node('n1'), '/health'))).toBeUndefined();
  ledger.settle(one, answered(completion));
  expect(ledger.spent).toEqual({ requests: 2, completions: 1, tokens: 2, cost: 0.00006 });
});

test('concurrent chats stay within the budget and do not count on refunds', async () => {
  await using server = await httpServer((_request, response) =>
    response.end(JSON.stringify({ ...completion, usage: { total_tokens: 200 } })),
  );
  const requests = Array.from({ length: 8 }, (_, nth) => chat(node('n1'), 'direct', [`p${nth}`], nth));
  const cluster = clusterOf([server.url], { allow: ['spends'], budget: { tokens: 3 * RESERVED_TOKENS_PER_CHAT } });
  const outcomes = [...(await outcomesOf(cluster, requests)).values()];
  expect(server.requests).toHaveLength(3);
  expect(outcomes.filter((outcome) => outcome.kind === 'withheld' && outcome.because === 'budget')).toHaveLength(5);
});

const event = (delta: object, more: object = {}): string => `data: ${JSON.stringify({ choices: [{ delta }], ...more })}\n\n`;
const WORDS = 'word '.repeat(4000);

test.each([
  ['its usage', event({ content: WORDS }) + event({}, { usage: { total_tokens: 4010 } }), 4010],
  ['the parts of its usage', event({}, { usage: { prompt_tokens: 10, completion_tokens: 4000 } }), 4010],
  ['its text if the usage is 0', event({ content: WORDS }, { usage: { total_tokens: 0 } }), 5000],
  [
    'its reasoning and tool calls',
    event({ reasoning_content: WORDS }) + event({ tool_calls: [{ function: { arguments: WORDS } }] }),
    10_000,
  ],
  ['its characters outside ASCII', event({ content: '字'.repeat(3000) }), 3000],
])('a stream counts by %s', async (_, body, tokens) => {
  await using server = await httpServer((_request, response) => response.writeHead(200, { 'content-type': 'text/event-stream' }).end(body));
  const [outcome] = (await outcomesOf(clusterOf([server.url], { allow: ['spends'] }), [one])).values();
  const ledger = new BudgetLedger();
  ledger.charge(one);
  if (outcome !== undefined) ledger.settle(one, outcome);
  // An estimate includes the prompt.
  expect((ledger.spent.tokens ?? 0) - tokens).toSatisfy((surplus: number) => surplus >= 0 && surplus < 50);
});

test('a stream that timed out counts by what arrived', () => {
  const ledger = new BudgetLedger({ tokens: 1000 });
  ledger.charge(one);
  ledger.settle(one, { kind: 'unanswered', class: 'body-timeout', message: '', partial: { tokens: 5000 } });
  expect(ledger.spent.tokens).toBeGreaterThanOrEqual(5000);
  expect(ledger.charge(one)).toContain('tokens is not enough');
});

test('the run keeps the size of an endless stream that it stopped reading', async () => {
  await using server = await httpServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write(event({ content: WORDS }).repeat(10));
  });
  const cluster = clusterOf([server.url], { allow: ['spends'] });
  const [outcome] = (await outcomesOf({ ...cluster, limits: { ...cluster.limits, maxBodyBytes: 50_000 } }, [one])).values();
  expect(outcome).toMatchObject({ class: 'too-large', partial: { tokens: expect.toSatisfy((tokens: number) => tokens >= 10_000) } });
});
