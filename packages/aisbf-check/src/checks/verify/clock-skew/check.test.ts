import { expect, test } from 'vitest';
import { judged } from '../../../../testing/checks/judged.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, patched, type Where } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Responses } from '../../../engine/judging.js';
import type { Observation, Outcome } from '../../../model/observation.js';
import type { RunRecord } from '../../../record/events.js';
import { clockSkew } from './check.js';

const STARTED_MS = Date.parse(healthy().started.at);

/** The time that a clock reports at a moment of the run, both in milliseconds since its start. Undefined means no time. */
type Tells = (atMs: number) => number | undefined;
const ahead =
  (ms: number): Tells =>
  (atMs) =>
    atMs + ms;
const stuckAt =
  (ms: number): Tells =>
  () =>
    ms;

function telling({ question, outcome }: Observation, timeMs: number): Outcome {
  if (question.kind === 'redis') return { kind: 'answered', answer: { kind: 'redis', timeMs } };
  if (question.kind === 'sql') return { kind: 'answered', answer: { kind: 'sql', rows: [{ ms: String(timeMs) }] } };
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return outcome;
  const { date: _, ...headers } = outcome.answer.headers;
  const date = Number.isNaN(timeMs) ? {} : { date: new Date(timeMs).toUTCString() };
  return { kind: 'answered', answer: { ...outcome.answer, headers: { ...headers, ...date }, headersMs: 5 } };
}

/** Sets the clocks of these nodes, `redis` or `sql`, and gives all others the correct time. A repeated reading needs its own time. */
const clocks =
  (wrong: Readonly<Record<string, Tells>> = {}): Edit =>
  (one) => {
    const tells = wrong[one.question.factors.node ?? one.question.kind] ?? ahead(0);
    // Recorded readings are moved to the beginning, so that only one that waits is late.
    const atMs = 'pauseMs' in one.question ? one.atMs : 0;
    return { atMs, durationMs: 5, outcome: telling(one, STARTED_MS + (tells(atMs) ?? Number.NaN)) };
  };

const twoNodes = { nodes: healthy().started.cluster.nodes.slice(0, 2) };
const storesDown = instead(({ kind }) => kind !== 'http', unanswered('store-refused'));

goesRed(clockSkew, [
  {
    fault: 'a node is ten seconds ahead',
    test: 'aisbf-3/-/-/-/-',
    code: 'clock-skewed',
    data: { against: ['aisbf-1', 'aisbf-2', 'redis', 'mysql'], tie: false },
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/redis', '-/-/-/-/mysql'],
    edits: [clocks({ 'aisbf-3': ahead(10_000) })],
  },
  {
    fault: 'a node is ten seconds behind',
    test: 'aisbf-1/-/-/-/-',
    code: 'clock-skewed',
    stillGreen: ['aisbf-2/-/-/-/-'],
    edits: [clocks({ 'aisbf-1': ahead(-10_000) })],
  },
  {
    fault: 'Redis is a minute ahead',
    test: '-/-/-/-/redis',
    code: 'clock-skewed',
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/mysql'],
    edits: [clocks({ redis: ahead(60_000) })],
  },
  {
    fault: 'of two clocks one is wrong',
    test: 'aisbf-1/-/-/-/-',
    code: 'clock-skewed',
    data: { against: ['aisbf-2'], tie: true },
    cluster: twoNodes,
    edits: [clocks({ 'aisbf-2': ahead(10_000) }), storesDown],
  },
  {
    fault: 'a blocked node is 10 s ahead of clocks that are certain',
    test: 'aisbf-3/-/-/-/-',
    code: 'clock-skewed',
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/redis'],
    edits: [clocks({ 'aisbf-3': stuckAt(10_000) })],
  },
  {
    fault: 'a node keeps sending a Date that is 50 s old',
    test: 'aisbf-1/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'time-may-be-old' },
    stillGreen: ['aisbf-2/-/-/-/-', '-/-/-/-/mysql'],
    edits: [clocks({ 'aisbf-1': stuckAt(-50_000) })],
  },
  {
    fault: 'every node keeps sending a different stale Date',
    test: '-/-/-/-/redis',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'time-may-be-old', against: ['aisbf-1', 'aisbf-2', 'aisbf-3'] },
    edits: [clocks({ 'aisbf-1': stuckAt(-40_000), 'aisbf-2': stuckAt(-50_000), 'aisbf-3': stuckAt(-60_000) })],
  },
  {
    fault: 'a node sends no Date',
    test: 'aisbf-2/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'no-time' },
    stillGreen: ['aisbf-1/-/-/-/-'],
    edits: [clocks({ 'aisbf-2': () => undefined })],
  },
  {
    fault: 'a proxy page in front of a node has its own Date',
    test: 'aisbf-2/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    stillGreen: ['aisbf-1/-/-/-/-'],
    edits: [instead(http({ node: 'aisbf-2' }), answered(200, '<html>')), clocks()],
  },
  {
    fault: 'a node does not respond',
    test: 'aisbf-2/-/-/-/-',
    code: 'no-answer',
    stillGreen: ['aisbf-1/-/-/-/-'],
    edits: [instead(http({ node: 'aisbf-2' }), unanswered('refused'))],
  },
  {
    fault: 'Redis does not respond',
    record: 'redis-down',
    test: '-/-/-/-/redis',
    status: 'unknown',
    code: 'store-unreachable',
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/mysql'],
  },
]);

/** Two nodes, and no other clock. */
function ofTwo(...edits: readonly Edit[]) {
  const { mysql: _mysql, redis: _redis, ...alone } = healthy().started.cluster;
  const record: RunRecord = { ...healthy(), started: { ...healthy().started, cluster: { ...alone, ...twoNodes } } };
  const { results, sent } = rerun({ record, checks: [clockSkew], edits });
  return { result: results.get('clock-skew/aisbf-1/-/-/-/-'), sent };
}

test.each([3000, 4900])('accepts a difference of %i ms, because a Date header may be 2 s behind', (ms) => {
  expect(ofTwo(clocks({ 'aisbf-2': ahead(ms) })).result?.status).toMatch(/^(pass|unknown)$/);
});

test('reads a clock again after slow responses until a fast one decides', () => {
  const slow = (where: Where): Edit => patched(where, () => ({ headersMs: 9_000 }));
  expect(ofTwo(clocks(), slow(http())).result).toMatchObject({ status: 'unknown', data: { because: 'too-slow' } });
  // A node's first reading is the probe that detected the release.
  const { result, sent } = ofTwo(
    clocks(),
    slow((_, { round }) => round === 0),
  );
  expect(result).toMatchObject({ status: 'pass' });
  expect(sent.map(({ factors }) => factors.node)).toEqual(['aisbf-1', 'aisbf-2']);
});

test('does not fail a blocked server that reports a stale time until its next tick', () => {
  const oldAtFirst =
    (ms: number): Tells =>
    (atMs) =>
      atMs < 1000 ? atMs - ms : atMs;
  const { results, sent } = rerun({
    checks: [clockSkew],
    edits: [clocks({ 'aisbf-1': oldAtFirst(42_000), 'aisbf-3': oldAtFirst(52_000) })],
  });
  expect([...results.values()].map(({ status }) => status)).toEqual(Array(5).fill('pass'));
  expect(sent.flatMap((request) => (request.kind === 'http' && request.pauseMs !== undefined ? [request.factors.node] : []))).toEqual([
    'aisbf-1',
    'aisbf-3',
  ]);
});

test('reports no skew if the local clock was adjusted during the readings', () => {
  const { ctx, responses } = rerun({ checks: [clockSkew], edits: [clocks({ redis: ahead(60_000) })] });
  const redis = { check: 'clock-skew', part: 'redis' };
  expect(judged(clockSkew, redis, { ...ctx }, responses)).toMatchObject({ status: 'fail', code: 'clock-skewed' });
  const first = [...responses.all()].find(({ question }) => question.kind === 'redis');
  if (first === undefined) throw new Error('nothing was seen');
  const earlier = new Date(Date.parse(first.at) - 60_000).toISOString();
  const set: Responses = {
    get: (key) => (key === first.question.key ? { ...first, at: earlier } : responses.get(key)),
    all: () => responses.all(),
  };
  expect(judged(clockSkew, redis, { ...ctx }, set)).toMatchObject({ status: 'unknown', data: { because: 'own-clock-set', setMs: 60_000 } });
});
