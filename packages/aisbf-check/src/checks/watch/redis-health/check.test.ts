import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import type { Edit } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { rewritten } from '../../../../testing/stored/store-responses.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import type { StoreWatch } from '../../../model/observation.js';
import { redisHealth } from './check.js';

/** Overrides what the Redis watch saw in the healthy record. INFO has only the fields given here. */
const watching = (seen: Partial<StoreWatch>): readonly Edit[] => [
  rewritten(
    ({ kind }) => kind === 'redis',
    (response) =>
      response.kind === 'redis' && response.watch ? { ...response, watch: { ...omit(response.watch, ['said']), ...seen } } : undefined,
  ),
];
const refused = (words: string): Partial<StoreWatch> => ({
  writes: { tried: 9, refused: 9, words: [words] },
  canaries: { written: 0, gone: 0, goneAfterMs: [] },
});
const said = (before: Record<string, string>, now: Record<string, string>): Partial<StoreWatch> => ({ said: { before, now } });
const gone: Partial<StoreWatch> = { canaries: { written: 9, gone: 2, goneAfterMs: [310, 290] } };

const nothingTried: Partial<StoreWatch> = { writes: { tried: 0, refused: 0, words: [] } };
const FULL = { used_memory: '200', maxmemory: '100', maxmemory_policy: 'noeviction' };

const WRITES = { test: '-/-/-/-/writes', code: 'writes-refused' };
const KEYS = { test: '-/-/-/-/keys', code: 'keys-vanish' };

goesRed(redisHealth, [
  {
    fault: 'Redis is out of memory',
    record: 'redis-full',
    ...WRITES,
    data: { cause: 'full', refused: 240 },
    stillGreen: ['-/-/-/-/latency'],
  },
  { fault: 'a Redis Cluster: a slot without a server', record: 'q12-redis-slots-unowned', ...WRITES, data: { cause: 'cluster' } },
  {
    fault: 'a Redis Cluster: a slot of another server',
    ...WRITES,
    data: { cause: 'cluster' },
    edits: watching(refused('MOVED 3999 127.0.0.1:6381')),
  },
  { fault: 'a read-only replica', record: 'redis-read-only', ...WRITES, data: { cause: 'read-only' } },
  {
    fault: 'an unknown write error',
    ...WRITES,
    data: { cause: 'unknown', words: 'NOREPLICAS Not enough good replicas to write.' },
    edits: watching(refused('NOREPLICAS Not enough good replicas to write.')),
  },
  {
    fault: 'INFO shows that Redis is full, in a read-only run',
    ...WRITES,
    data: { cause: 'full' },
    cluster: { allow: [] },
    edits: watching({ ...nothingTried, ...said(FULL, FULL) }),
  },
  {
    fault: 'a read-only run in which INFO shows no problem',
    test: '-/-/-/-/writes',
    status: 'not-evaluated',
    code: 'withheld',
    cluster: { allow: [] },
    edits: watching(nothingTried),
  },
  {
    fault: 'Redis rejects the account of this tool',
    test: '-/-/-/-/writes',
    status: 'not-applicable',
    code: 'not-permitted',
    edits: watching(refused('NOAUTH Authentication required.')),
  },
  {
    fault: 'the account of this tool may not write',
    record: 'redis-read-only-account',
    test: '-/-/-/-/writes',
    status: 'not-applicable',
    code: 'not-permitted',
    data: { denied: ['SET'] },
    stillGreen: ['-/-/-/-/latency'],
  },
  {
    fault: 'the account of this tool may not write, and no chat left a key',
    test: '-/-/-/-/keys',
    status: 'not-applicable',
    code: 'not-permitted',
    edits: watching({ ...refused(''), writes: { tried: 1, refused: 0, words: [] }, denied: ['SET'] }),
  },
  { fault: 'keys are deleted', ...KEYS, data: { cause: 'deleted', firstAfterMs: 290 }, edits: watching(gone) },
  { fault: 'Redis is flushed', record: 'redis-emptied', ...KEYS, data: { cause: 'emptied', gone: 36 } },
  { fault: 'keys are evicted', record: 'redis-evicts', ...KEYS, data: { cause: 'evicted' } },
  {
    fault: 'Redis restarts and loses its keys',
    ...KEYS,
    data: { cause: 'restarted' },
    edits: watching({ ...gone, ...said({ run_id: 'a', flushes: '1' }, { run_id: 'b', flushes: '0' }) }),
  },
  {
    fault: 'Redis restarts repeatedly and keeps its keys',
    test: '-/-/-/-/latency',
    code: 'connection-lost',
    data: { refused: 9 },
    stillGreen: ['-/-/-/-/keys'],
    edits: watching({ lost: { times: 9, words: ['connect ECONNREFUSED'] } }),
  },
  { fault: 'Redis pauses', record: 'redis-stalls', test: '-/-/-/-/latency', code: 'responds-late' },
  { fault: 'Redis is down', record: 'redis-down', test: '-/-/-/-/latency', status: 'unknown', code: 'store-unreachable' },
]);

test.each([0, 10_000])('slow replies without a concurrent control request are no failure (observeMs %i)', (observeMs) => {
  const cluster = { limits: { ...healthy().started.cluster.limits, observeMs } };
  // The replies come long after every other probe, so that none overlaps them.
  const late = [600_000, 601_000, 602_000].map((sentMs) => ({ sentMs, tookMs: 700, blockedMs: 0 }));
  const { results } = rerun({ checks: [redisHealth], cluster, edits: watching({ late, replies: 50 }) });
  expect(results.get('redis-health/-/-/-/-/latency')).toMatchObject({ status: 'pass', data: { late: 3 } });
});

test.each([
  ['every write', 9, false],
  ['some writes', 4, true],
])('watches Redis a second time only if it rejects some writes but not all: %s', (_, times, isWatchedAgain) => {
  const edits = watching({ writes: { tried: 9, refused: times, words: ['READONLY'] }, looks: [[0, 1, 'writes', true]] });
  expect(rerun({ checks: [redisHealth], edits }).sent.some(({ kind }) => kind === 'http')).toBe(isWatchedAgain);
});

/** Only the report after the observation period has seen this. */
const afterWindow = (seen: Partial<StoreWatch>): readonly Edit[] => {
  const { key } = redisRequest({ name: 'watched', afterMs: 0 }, 'after the window');
  return watching({ ...seen, forMs: 600_000 }).map((edit) => (stored) => (stored.question.key === key ? edit(stored) : undefined));
};
const slowTwice = { late: [600_000, 601_000].map((sentMs) => ({ sentMs, tookMs: 300, blockedMs: 0 })) };

test.for([
  ['keys vanish', afterWindow(gone), 'keys', 'fail'],
  ['keys vanish after a confirmation', [...watching(slowTwice), ...afterWindow(gone)], 'keys', 'fail'],
  ['Redis fills up', afterWindow({ ...nothingTried, ...said({}, FULL) }), 'writes', 'fail'],
  ['other keys expire or are evicted', afterWindow(said({ evicted_keys: '0' }, { evicted_keys: '9', expired_keys: '9' })), 'keys', 'pass'],
] as const)('the end of the observation period is judged: %s', ([, edits, part, status]) => {
  expect(rerun({ checks: [redisHealth], edits }).results.get(`redis-health/-/-/-/-/${part}`)).toMatchObject({ status });
});

test('slow replies at the end of the observation period start a confirmation', () => {
  expect(rerun({ checks: [redisHealth], edits: afterWindow(slowTwice) }).sent.some(({ kind }) => kind === 'http')).toBe(true);
});
