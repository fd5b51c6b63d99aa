import { expect, test } from 'vitest';
import { judged } from '../../../../testing/checks/judged.js';
import { unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, sql, type Where } from '../../../../testing/stored/edits.js';
import { stored } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { returning, rewritten } from '../../../../testing/stored/store-responses.js';
import type { Check } from '../../../engine/check.js';
import type { Outcome } from '../../../model/observation.js';
import { routeMatrix } from '../route-matrix/check.js';
import { duplicateChats } from './check.js';

const own = '-/alice/alice-own/balancer/-';
const ENDS_MS = 1900;

/** The usage rows that a chat left, and how long its response was in the response cache before it arrived. */
interface Left {
  readonly rows: number;
  readonly cachedMs?: number;
}

/** Sets what each counted chat of alice leaves. The last entry applies to all later chats. */
function leaving(...chats: readonly [Left, ...Left[]]): readonly Edit[] {
  let nth = 0;
  const counted =
    (entry: string): Where =>
    (request) =>
      request.kind === 'bracket' && request.factors.identity === 'alice' && request.factors.entry === entry;
  return [
    ({ question }) => (question.kind === 'http' && question.chat !== undefined ? { atMs: ENDS_MS - 900, durationMs: 900 } : undefined),
    instead(counted('direct'), counts({ rows: 1 })),
    instead(counted('balancer'), () => counts(chats[Math.min(nth++, chats.length - 1)] ?? chats[0])),
  ];
}

const counts = ({ rows, cachedMs = 0 }: Left): Outcome => ({
  kind: 'answered',
  answer: {
    kind: 'bracket',
    before: [returning([{ n: 0 }])],
    stimuli: [],
    meanwhile: [{ outcome: { kind: 'answered', answer: { kind: 'redis', ttl: 600 } }, satisfied: true, atMs: ENDS_MS - cachedMs }],
    after: [{ outcome: returning([{ n: rows }]), satisfied: rows === 2, waitedMs: 1 }],
    problems: [],
  },
});
const isBracket: Where = ({ kind }) => kind === 'bracket';

goesRed(duplicateChats, [
  {
    fault: 'the balancer sends each chat to two nodes',
    record: 'balancer-repeats-chats',
    test: '-/alice/alice-own/balancer/-',
    code: 'executed-twice',
    data: { rows: [2, 2, 2], rowsDirect: 1, provider: 'alice-home' },
  },
  {
    fault: 'others use the same token',
    test: own,
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'others-used-the-token' },
    edits: [instead(isBracket, counts({ rows: 2 }))],
  },
  {
    fault: 'the chat fails',
    test: own,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'no-completion' },
    edits: [instead(http({ balancer: true }), unanswered('refused'))],
  },
  {
    fault: 'a repeat is served from the response cache',
    test: own,
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'served-from-cache', cachedMs: 700 },
    edits: leaving({ rows: 1, cachedMs: 700 }),
  },
  {
    fault: 'one repeat came before the response was cached, and one after',
    test: own,
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'served-from-cache', rows: [2, 1] },
    edits: leaving({ rows: 2, cachedMs: 700 }, { rows: 1, cachedMs: 700 }),
  },
  {
    fault: 'MySQL is unreachable from here',
    test: own,
    status: 'unknown',
    code: 'store-unreachable',
    edits: [instead(sql(), unanswered('store-refused')), instead(isBracket, unanswered('store-refused'))],
  },
]);

test('passes despite a single late response', () => {
  const { results, sent } = rerun({ checks: [duplicateChats], edits: leaving({ rows: 1, cachedMs: 400 }, { rows: 1 }) });
  expect(results.get(`duplicate-chats/${own}`)).toMatchObject({ status: 'pass' });
  expect(sent.filter(({ kind, factors }) => kind === 'bracket' && factors.identity === 'alice')).toHaveLength(2);
});

test("counts the route's own chat and sends no extra completion", () => {
  const chatsOf = (...checks: readonly Check[]): ReadonlySet<string> => {
    // A response that was cached early by chance would cost a second chat.
    const notCached = rewritten(isBracket, (response) => (response.kind === 'bracket' ? { ...response, meanwhile: [] } : undefined));
    const { results, responses } = rerun({ checks, edits: [notCached] });
    expect([...results.values()].every(({ status }) => status === 'pass')).toBe(true);
    return new Set([...responses.all()].flatMap(({ question }) => (question.kind === 'http' && question.chat ? question.key : [])));
  };
  expect(chatsOf(routeMatrix, duplicateChats)).toEqual(chatsOf(routeMatrix));
});

test('evaluates a record like the live run, whichever check requested the chat first', () => {
  const { ctx, responses } = rerun({ record: stored('balancer-repeats-chats'), checks: [routeMatrix, duplicateChats] });
  const again = { ...ctx };
  for (const testCase of routeMatrix.cells(again)) judged(routeMatrix, testCase, again, responses);
  const results = duplicateChats.cells(again).map((testCase) => judged(duplicateChats, testCase, again, responses));
  expect(results.map(({ code }) => code)).toContain('executed-twice');
});
