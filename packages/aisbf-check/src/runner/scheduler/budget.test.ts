import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { chat, completion, get, node } from '../../../testing/runner/requests.js';
import type { Budget } from '../../cluster-file/cluster.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { BudgetLedger } from './budget.js';

const READ = get(node('n1'), '/health');
/** This chat reserves 256 tokens. */
const CHAT = chat(node('n1'), 'direct', ['alpha']);
const ON_SPEC_ROUTE: HttpRequest = { ...CHAT, chat: { kind: 'direct', providers: ['alpha'], isOnSpecRoute: true } };
const ONE_PER_TOKEN = { costPerMillionTokens: 1_000_000 };

it.each<[Budget, string]>([
  [{ requests: 2 }, 'the budget of 2 requests is used up, with 2 sent'],
  [{ completions: 2 }, 'the budget of 2 chats is used up, with 2 sent'],
  [{ tokens: 512 }, 'the budget of 512 tokens is not enough (512 taken or reserved)'],
  [{ cost: 512, ...ONE_PER_TOKEN }, 'the budget of 512 is not enough (512 spent or reserved)'],
])('%j allows two chats, and neither sends nor charges a third', (budget, reason) => {
  const ledger = new BudgetLedger(budget);
  expect([CHAT, CHAT, CHAT].map((request) => ledger.charge(request))).toEqual([undefined, undefined, reason]);
  expect(ledger.spent).toMatchObject({ requests: 2, completions: 2, tokens: 512 });
});

it('a read costs one request, and nothing else', () => {
  const ledger = new BudgetLedger({ requests: 1, completions: 0, tokens: 0 });
  expect(ledger.charge(READ)).toBeUndefined();
  ledger.settle(READ, answered(200, {}));
  expect(ledger.spent).toStrictEqual({ requests: 1, completions: 0, tokens: 0 });
  expect(ledger.charge(READ)).toBe('the budget of 1 request is used up, with 1 sent');
});

it('requests that belong together must all fit, and asking charges nothing', () => {
  const ledger = new BudgetLedger({ completions: 1 });
  expect(ledger.shortfallFor([CHAT, CHAT])).toMatch(/used up, with 0 sent/);
  expect(ledger.charge(CHAT)).toBeUndefined();
});

it('a chat that used more than it reserved stops further chats, but no reads', () => {
  const ledger = new BudgetLedger({ tokens: 600, ...ONE_PER_TOKEN });
  ledger.charge(CHAT);
  ledger.settle(CHAT, answered(200, { ...completion, usage: { total_tokens: 700 } }));
  expect(ledger.spent).toEqual({ requests: 1, completions: 1, tokens: 700, cost: 700 });
  expect(ledger.charge(CHAT)).toMatch(/not enough/);
  expect(ledger.charge(READ)).toBeUndefined();
});

it.each<Budget>([{ requests: 2 }, { completions: 2 }, { tokens: 600 }])(
  'of %j, built-in chats leave what is reserved for specs',
  (budget) => {
    const ledger = new BudgetLedger(budget);
    ledger.reserve({ requests: 2, completions: 2 }, new Set(['control']));
    expect(ledger.shortfallFor([ON_SPEC_ROUTE])).toMatch(/^the budget/);
    for (const request of [READ, CHAT, { ...ON_SPEC_ROUTE, key: 'control' }]) expect(ledger.shortfallFor([request])).toBeUndefined();
  },
);

it.each<[Budget, boolean]>([
  [{ completions: 1 }, false],
  [{ completions: 2 }, true],
  [{ requests: 6 }, false],
  [{ requests: 7 }, true],
])("with %j, a member's chat leaves room for its reset and for the end of the run: %s", (budget, isSent) => {
  const ledger = new BudgetLedger(budget);
  ledger.reserveForClosing(5);
  const ofMember: HttpRequest = { ...CHAT, testsMember: true, chat: { kind: 'direct', providers: ['alpha'], controlModel: 'm' } };
  expect([ledger.charge(ofMember) === undefined, ledger.charge(CHAT)]).toEqual([isSent, undefined]);
});
