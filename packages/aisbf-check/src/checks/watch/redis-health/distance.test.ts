import { expect, test } from 'vitest';
import { checksNamed } from '../../../../testing/stored/checks-named.js';
import type { Edit, Where } from '../../../../testing/stored/edits.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Observation, StoreWatch } from '../../../model/observation.js';
import { redisDistanceMs } from './distance.js';

const isHttp: Where = ({ kind }) => kind === 'http';
const needsRedis: Where = (request) => request.kind === 'http' && request.needsCache === true;

/** Gives the selected probes one duration, whatever the machine that recorded them took. */
const taking =
  (where: Where, ms: number): Edit =>
  (stored) => {
    const { question, outcome } = stored;
    if (!where(question, stored) || outcome.kind !== 'answered') return undefined;
    const { answer } = outcome;
    if (answer.kind === 'http') return { outcome: { ...outcome, answer: { ...answer, headersMs: ms } }, durationMs: ms };
    return answer.kind === 'sql' ? { outcome: { ...outcome, answer: { ...answer, tookMs: ms } }, durationMs: ms } : undefined;
  };

const watchIn = ({ outcome }: Observation): readonly StoreWatch[] =>
  outcome.kind === 'answered' && outcome.answer.kind === 'redis' && outcome.answer.watch ? [outcome.answer.watch] : [];

test.for([
  ['all are near', 2, 10, 1, 1, 0],
  ['Redis is near and slow', 2, 900, 1, 400, 0],
  ['all are far', 300, 340, 300, 300, 300],
  ['Redis is far and slow', 300, 900, 300, 500, 300],
  ['Redis is reached over a longer way', 300, 340, 300, 500, 500],
  ['only MySQL is near', 300, 340, 1, 300, 300],
  ['all are near, and both Redis and every node are slow', 400, 2000, 1, 400, 1],
] as const)('%s', ([, nodeMs, readOfRedisMs, mysqlMs, redisMs, distanceMs]) => {
  const { ctx, responses } = rerun({
    checks: checksNamed('node-models', 'node-health', 'database-state', 'redis-health'),
    edits: [taking(isHttp, nodeMs), taking(needsRedis, readOfRedisMs), taking(({ kind }) => kind === 'sql', mysqlMs)],
  });
  const [watch = expect.unreachable()] = [...responses.all()].flatMap(watchIn);
  expect(redisDistanceMs(ctx, { ...watch, medianMs: redisMs, looks: [] }, responses.all())).toBe(distanceMs);
});
