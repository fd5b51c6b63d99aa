import { uniq } from 'es-toolkit';
import type { Neighbour } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, together } from '../../../engine/judging.js';
import { fail, pass } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { PrefixIsolationKind } from './kind.js';

export const prefixesOf = (environment: { readonly cachePrefix?: string; readonly responsePrefix?: string }): readonly string[] =>
  [environment.cachePrefix, environment.responsePrefix].filter((prefix) => prefix !== undefined);

export const hasPrefixes = (neighbour: Neighbour): boolean => prefixesOf(neighbour).length > 0;

interface Overlap {
  readonly ours: string;
  readonly theirs: string;
  readonly environment: string;
}

/** Overlaps within one environment are allowed. */
function findOverlaps(ctx: CheckContext): readonly Overlap[] {
  const ourPrefixes = ctx.cluster.redis === undefined ? [] : prefixesOf(ctx.cluster.redis);
  return ctx.cluster.neighbours.flatMap((neighbour) =>
    prefixesOf(neighbour).flatMap((theirs) =>
      ourPrefixes
        .filter((ours) => ours.startsWith(theirs) || theirs.startsWith(ours))
        .map((ours) => ({ ours, theirs, environment: neighbour.name })),
    ),
  );
}

/** @param isApart whether the run has measured that a neighbour writes nothing under our prefixes */
export function* judgeDeclaredPrefixes(
  ctx: CheckContext,
  isApart: (environment: string) => Judging<boolean>,
): Judging<TestResult<PrefixIsolationKind>> {
  const prefixOverlaps = findOverlaps(ctx);
  const [first] = prefixOverlaps;
  if (first === undefined) return pass('no prefix of this environment overlaps with a prefix of a neighbour', []);
  const description = prefixOverlaps.map(({ ours, theirs, environment }) => `${ours} and ${environment}'s ${theirs}`).join(', ');
  const measured = yield* together(uniq(prefixOverlaps.map(({ environment }) => environment)).map(isApart));
  const separation = measured.every(Boolean) && { isSeparated: true };
  return fail('prefixes-overlap', `prefixes of different environments overlap: ${description}`, [], { ...first, ...separation });
}
