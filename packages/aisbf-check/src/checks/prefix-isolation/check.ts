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
/** A rotation's members are probed one by one first; more than that many are not expected of a neighbour. */
const MAX_MEMBERS = 16;

const probed = ({ cluster }: CheckContext): readonly Neighbour[] => cluster.neighbours.filter(({ probe }) => probe !== undefined);

/* A neighbour's part is its name; the check's own two parts come first. */
const neighbourOf = (ctx: CheckContext, { part }: TestCase): Neighbour | undefined =>
  part === 'declared' || part === 'strays' ? undefined : probed(ctx).find(({ name }) => name === part);

function* judgeEnvironment(ctx: CheckContext, neighbour: Neighbour | undefined): Judging<TestResult<PrefixIsolationKind>> {
  const { redis } = ctx.cluster;
  if (!allowed(ctx, 'spends')) return spendsNotAllowed('where a neighbour writes is proven by a completion');
  if (neighbour === undefined || redis === undefined) return needMissing('redis', 'no Redis is declared');
  return yield* judgeNeighbour(ctx, redis, neighbour);
}

export const prefixIsolation: Check<PrefixIsolationKind> = defineCheck({
  id: CHECK,
  title: 'every environment on one Redis uses its own prefixes',
  layer: 'cache',
  severity: 'error',
  version: 1,
  notApplicable: (ctx) => (ctx.cluster.redis === undefined ? noneDeclared('redis') : undefined),
  needs: (ctx): readonly (readonly Effect[])[] => (probed(ctx).length > 0 ? [['spends']] : [[]]),
  cells: (ctx) => [
    ...(ctx.cluster.neighbours.some(hasPrefixes) ? [{ check: CHECK, part: 'declared' }] : []),
    { check: CHECK, part: 'strays' },
    ...probed(ctx).map(({ name }) => ({ check: CHECK, part: name })),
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
