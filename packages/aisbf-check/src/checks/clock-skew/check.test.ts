import { expect, test } from 'vitest';
import { judged } from '../../../testing/checks/judged.js';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { type Edit, http, instead, patched, type Where } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';
import { goesRed } from '../../../testing/stored/reds.js';
import { rerun } from '../../../testing/stored/rerun.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { RunRecord } from '../../record/events.js';
import type { Responses } from '../core/judging.js';
import { clockSkew } from './check.js';

const STARTED_MS = Date.parse(healthy().started.at);

/** What a clock tells so long after the run began, in milliseconds since that beginning; undefined: nothing. */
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

/** The clocks of these nodes, `redis` or `sql` tell that, and all others the right time: a reading that is repeated needs a time of its own. */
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
    cell: 'aisbf-3/-/-/-/-',
    code: 'clock-skewed',
    data: { against: ['aisbf-1', 'aisbf-2', 'redis', 'mysql'], tie: false },
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/redis', '-/-/-/-/mysql'],
    edits: [clocks({ 'aisbf-3': ahead(10_000) })],
  },
  {
    fault: 'a node is ten seconds behind',
    cell: 'aisbf-1/-/-/-/-',
    code: 'clock-skewed',
    stillGreen: ['aisbf-2/-/-/-/-'],
    edits: [clocks({ 'aisbf-1': ahead(-10_000) })],
  },
  {
    fault: 'Redis is a minute ahead',
    cell: '-/-/-/-/redis',
    code: 'clock-skewed',
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/mysql'],
    edits: [clocks({ redis: ahead(60_000) })],
  },
  {
    fault: 'of two clocks one is wrong',
    cell: 'aisbf-1/-/-/-/-',
    code: 'clock-skewed',
    data: { against: ['aisbf-2'], tie: true },
    cluster: twoNodes,
    edits: [clocks({ 'aisbf-2': ahead(10_000) }), storesDown],
  },
  {
    fault: 'a node whose server stands still is ten seconds ahead: others are sure',
    cell: 'aisbf-3/-/-/-/-',
    code: 'clock-skewed',
    stillGreen: ['aisbf-1/-/-/-/-', '-/-/-/-/redis'],
    edits: [clocks({ 'aisbf-3': stuckAt(10_000) })],
  },
  {
    fault: 'a node goes on sending the Date of fifty seconds ago',
    cell: 'aisbf-1/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'time-may-be-old' },
    stillGreen: ['aisbf-2/-/-/-/-', '-/-/-/-/mysql'],
    edits: [clocks({ 'aisbf-1': stuckAt(-50_000) })],
  },
  {
    fault: 'every node goes on sending an old Date, none the same',
    cell: '-/-/-/-/redis',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'time-may-be-old', against: ['aisbf-1', 'aisbf-2', 'aisbf-3'] },
    edits: [clocks({ 'aisbf-1': stuckAt(-40_000), 'aisbf-2': stuckAt(-50_000), 'aisbf-3': stuckAt(-60_000) })],
  },
  {
    fault: 'a node sends no Date',
    cell: 'aisbf-2/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'no-time' },
    stillGreen: ['aisbf-1/-/-/-/-'],
    edits: [clocks({ 'aisbf-2': () => undefined })],
  },
  {
    fault: 'a page in front of a node tells a time',
    cell: 'aisbf-2/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    stillGreen: ['aisbf-1/-/-/-/-'],
    edits: [instead(http({ node: 'aisbf-2' }), answered(200, '<html>')), clocks()],
  },
  {
    fault: 'a node does not respond',
    cell: 'aisbf-2/-/-/-/-',
    code: 'no-answer',
    stillGreen: ['aisbf-1/-/-/-/-'],
    edits: [instead(http({ node: 'aisbf-2' }), unanswered('refused'))],
  },
  {
    fault: 'Redis does not respond',
    record: 'redis-down',
    cell: '-/-/-/-/redis',
    status: 'unknown',
    code: 'store-unreachable',
    stillGreen: ['lodiceha/-/-/-/-', '-/-/-/-/mysql'],
  },
]);

/** Two nodes, and no other clock. */
function ofTwo(...edits: readonly Edit[]) {
  const { mysql: _mysql, redis: _redis, ...alone } = healthy().started.cluster;
  const record: RunRecord = { ...healthy(), started: { ...healthy().started, cluster: { ...alone, ...twoNodes } } };
  const { results, sent } = rerun({ record, checks: [clockSkew], edits });
  return { result: results.get('clock-skew/aisbf-1/-/-/-/-'), sent };
}

test.each([3000, 4900])('%i ms apart is no fault: a Date header may be two seconds behind', (ms) => {
  expect(ofTwo(clocks({ 'aisbf-2': ahead(ms) })).result?.status).toMatch(/^(pass|unknown)$/);
});

test('slow responses leave it open, and it is asked again until a quick one tells', () => {
  const slow = (where: Where): Edit => patched(where, () => ({ headersMs: 9_000 }));
  expect(ofTwo(clocks(), slow(http())).result).toMatchObject({ status: 'unknown', data: { because: 'too-slow' } });
  // The first reading of a node is the one that decided the contract.
  const { result, sent } = ofTwo(
    clocks(),
    slow((_, { round }) => round === 0),
  );
  expect(result).toMatchObject({ status: 'pass' });
  expect(sent.map(({ factors }) => factors.node)).toEqual(['aisbf-1', 'aisbf-2']);
});

test('a server that stood still tells an old time until its next tick, and is not blamed for it', () => {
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

test('where our own clock was set meanwhile, nobody is said to be apart', () => {
  const { ctx, seen } = rerun({ checks: [clockSkew], edits: [clocks({ redis: ahead(60_000) })] });
  const redis = { check: 'clock-skew', part: 'redis' };
  expect(judged(clockSkew, redis, { ...ctx }, seen)).toMatchObject({ status: 'fail', code: 'clock-skewed' });
  const first = [...seen.all()].find(({ question }) => question.kind === 'redis');
  if (first === undefined) throw new Error('nothing was seen');
  const earlier = new Date(Date.parse(first.at) - 60_000).toISOString();
  const set: Responses = {
    get: (key) => (key === first.question.key ? { ...first, at: earlier } : seen.get(key)),
    all: () => seen.all(),
  };
  expect(judged(clockSkew, redis, { ...ctx }, set)).toMatchObject({ status: 'unknown', data: { because: 'own-clock-set', setMs: 60_000 } });
});
