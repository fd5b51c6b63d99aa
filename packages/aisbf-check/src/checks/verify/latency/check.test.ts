import { expect, test } from 'vitest';
import { unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, taking } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { oddities, rerun } from '../../../../testing/stored/rerun.js';
import { DIRECT, limited, limitReds } from '../../../../testing/stored/route-limits.js';
import type { ProbeRequest } from '../../../model/probe-request.js';
import { isolation } from '../../audit/isolation/check.js';
import { routeMatrix } from '../route-matrix/check.js';
import { latency } from './check.js';

const quick = taking(http({ chat: true }), 5);
const cluster = limited({ maxLatencyMs: 900 });

/** A confirmation chat is recognized by the chat that it confirms. */
const isSecondLook = (request: ProbeRequest): boolean => request.kind === 'http' && request.chat?.confirms !== undefined;

/** Sets the duration of chats that may reach alpha through aisbf-3. All others take no time. */
const late = ({ first, again }: { readonly first: number; readonly again: number }): readonly Edit[] => [
  quick,
  ({ question }) =>
    question.kind === 'http' && question.factors.node === 'aisbf-3' && question.chat?.providers?.includes('alpha') === true
      ? { durationMs: isSecondLook(question) ? again : first }
      : undefined,
];

goesRed(latency, [
  ...limitReds({ code: 'too-slow', measured: quick, tight: { maxLatencyMs: 1 }, wide: { maxLatencyMs: 900 }, data: { ms: 5, max: 1 } }),
  {
    fault: 'a response and its confirmation exceed the limit',
    test: DIRECT,
    code: 'too-slow',
    data: { ms: 950, againMs: 901, max: 900 },
    stillGreen: ['aisbf-1/ops/direct-alpha/direct/-'],
    cluster,
    edits: late({ first: 950, again: 901 }),
  },
  {
    fault: 'a response exceeds the limit and has no confirmation',
    test: DIRECT,
    code: 'too-slow',
    data: { ms: 950, max: 900 },
    cluster,
    edits: [...late({ first: 950, again: 5 }), instead(isSecondLook, unanswered('reset'))],
  },
]);

test('passes with a note if one response is late and the next is in time', () => {
  const run = rerun({ checks: [latency, routeMatrix], cluster, edits: late({ first: 950, again: 5 }) });
  expect(run.results.get(`latency/${DIRECT}`)).toMatchObject({ status: 'pass', flaky: true, data: { ms: 950, againMs: 5 } });
  expect(oddities(run)).toEqual([]);
  // A chat that was in time is sent only once.
  expect(new Set(run.sent.filter(isSecondLook).map(({ factors }) => factors.node))).toEqual(new Set(['aisbf-3']));
});

test('also confirms a late chat that another check sent first without a latency limit', () => {
  const { results } = rerun({ checks: [isolation, latency], cluster, edits: late({ first: 950, again: 5 }) });
  expect(results.get(`latency/${DIRECT}`)).toMatchObject({ status: 'pass', flaky: true, data: { ms: 950, againMs: 5 } });
});
