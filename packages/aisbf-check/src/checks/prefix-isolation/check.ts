import type { Neighbour } from '../../cluster-file/cluster.js';
import type { Effect } from '../../model/effect.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { noneDeclared } from '../core/declare.js';
import { attempt, type Judging } from '../core/judging.js';
import { allowed } from '../core/nodes.js';
import { needMissing, spendsNotAllowed } from '../core/results.js';
import { hasPrefixes, judgeDeclared } from './declared.js';
import { redisWithDefaultPrefix } from './default-prefix.js';
import type { PrefixIsolationKind } from './kind.js';
import { judgeNeighbour } from './neighbour.js';
import { strayReaderCost } from './stray-reader.js';
import { judgeStrays } from './strays.js';

const CHECK = 'prefix-isolation';
/** Each member of a rotation is probed separately first. A neighbour's rotation is assumed to have at most this many. */
const MAX_MEMBERS = 16;

const probedNeighbours = ({ cluster }: CheckContext): readonly Neighbour[] => cluster.neighbours.filter(({ probe }) => probe !== undefined);

/** Returns the neighbour that the test case's `part` names. The check's own 2 part names take precedence. */
const neighbourOf = (ctx: CheckContext, { part }: TestCase): Neighbour | undefined =>
  part === 'declared' || part === 'strays' ? undefined : probedNeighbours(ctx).find(({ name }) => name === part);

function* judgeEnvironment(ctx: CheckContext, neighbour: Neighbour | undefined): Judging<TestResult<PrefixIsolationKind>> {
  const { redis } = ctx.cluster;
  if (!allowed(ctx, 'spends')) return spendsNotAllowed('where a neighbour writes is proven by a completion');
  if (neighbour === undefined || redis === undefined) return needMissing('redis', 'no Redis is declared');
  return yield* judgeNeighbour(ctx, redis, neighbour);
}

/**
 * Tests that environments sharing one Redis (this cluster and its declared neighbours) keep their keys apart: the declared prefixes do not
 * overlap (`declared`), no node key has an undeclared prefix (`strays`), and no neighbour writes under this cluster's prefix.
 */
export const prefixIsolation: Check<PrefixIsolationKind> = defineCheck({
  id: CHECK,
  title: 'every environment on one Redis uses its own prefixes',
  layer: 'cache',
  severity: 'error',
  version: 1,
  notApplicable: (ctx) => (ctx.cluster.redis === undefined ? noneDeclared('redis') : undefined),
  needs: (ctx): readonly (readonly Effect[])[] => (probedNeighbours(ctx).length > 0 ? [['spends']] : [[]]),
  cells: (ctx) => [
    ...(ctx.cluster.neighbours.some(hasPrefixes) ? [{ check: CHECK, part: 'declared' }] : []),
    { check: CHECK, part: 'strays' },
    ...probedNeighbours(ctx).map(({ name }) => ({ check: CHECK, part: name })),
  ],
  worstCase(testCase, ctx) {
    if (testCase.part === 'strays') {
      const { requests, completions } = strayReaderCost(ctx);
      const sweeps = redisWithDefaultPrefix(ctx) === undefined ? 2 : 4;
      return { requests: sweeps + requests, completions };
    }
    const neighbour = neighbourOf(ctx, testCase);
    if (neighbour === undefined || !allowed(ctx, 'spends')) return { requests: 0, completions: 0 };
    const model = ctx.contract.parseModel(neighbour.probe?.model ?? '');
    const controls = model?.kind === 'provider' || model?.kind === 'user-provider' ? 0 : MAX_MEMBERS;
    return { requests: 7 + controls, completions: 1 + controls };
  },
  *judge(testCase, ctx) {
    if (testCase.part === 'declared') return judgeDeclared(ctx);
    if (testCase.part === 'strays') return yield* judgeStrays(ctx);
    const neighbour = neighbourOf(ctx, testCase);
    const judged = yield* attempt(judgeEnvironment(ctx, neighbour));
    const result: TestResult<PrefixIsolationKind> = judged.kind === 'value' ? judged.value : judged.verdict;
    return neighbour === undefined ? result : { ...result, factors: { environment: neighbour.name } };
  },
});
