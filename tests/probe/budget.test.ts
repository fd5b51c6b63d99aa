import { expect, test } from 'vitest';
import type { Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import { BudgetLedger } from '../../packages/aisbf-check/src/probe/scheduler/budget.js';
import { RESERVED_TOKENS_PER_CHAT } from '../../packages/aisbf-check/src/record/tokens-of.js';
import { clusterOf, outcomesOf } from '../../packages/aisbf-check/testing/probe/clusters.js';
import { chat, completion, get, node } from '../../packages/aisbf-check/testing/probe/requests.js';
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
