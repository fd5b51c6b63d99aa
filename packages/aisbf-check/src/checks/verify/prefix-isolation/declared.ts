import { uniq } from 'es-toolkit';
import type { Neighbour } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, together } from '../../../engine/judging.js';
import { fail, pass } from '../../../engine/results.js';
import type { PrefixResult } from './kind.js';

export const prefixesOf = (environment: { readonly cachePrefix?: string; readonly responsePrefix?: string }): readonly string[] =>
  [environment.cachePrefix, environment.responsePrefix].filter((prefix) => prefix !== undefined);

export const hasPrefixes = (neighbour: Neighbour): boolean => prefixesOf(neighbour).length > 0;

interface Overlap {
  readonly ours: string;
  readonly theirs: string;
  readonly environment: string;
}

/** Compares each of our prefixes with each prefix of a neighbour. Overlaps within one environment are allowed. */
function findOverlaps({ cluster }: CheckContext): readonly Overlap[] {
  const ourPrefixes = cluster.redis === undefined ? [] : prefixesOf(cluster.redis);
  const overlaps: Overlap[] = [];
  for (const neighbour of cluster.neighbours) {
    for (const theirs of prefixesOf(neighbour)) {
      const overlapping = ourPrefixes.filter((ours) => ours.startsWith(theirs) || theirs.startsWith(ours));
      overlaps.push(...overlapping.map((ours) => ({ ours, theirs, environment: neighbour.name })));
    }
  }
  return overlaps;
}

/**
 * Decides from the cluster file whether a prefix of ours begins with that of another environment (a neighbour), or the reverse.
 *
 * @param isApart whether the run has measured that a neighbour writes nothing under our prefixes. The failure then says so.
 * @example Our `aisbf:prod:` and staging's `aisbf:prod:x:` give `prefixes-overlap`. `aisbf:prod:` and `aisbf:staging:` pass.
 */
export function* judgeDeclaredPrefixes(ctx: CheckContext, isApart: (environment: string) => Judging<boolean>): Judging<PrefixResult> {
  const overlaps = findOverlaps(ctx);
  const [first] = overlaps;
  if (first === undefined) return pass('no prefix of this environment overlaps with a prefix of a neighbour', []);
  const description = overlaps.map(({ ours, theirs, environment }) => `${ours} and ${environment}'s ${theirs}`).join(', ');
  const environments = uniq(overlaps.map(({ environment }) => environment));
  const measuredApart = yield* together(environments.map(isApart));
  const separation = measuredApart.every(Boolean) ? { isSeparated: true } : {};
  return fail('prefixes-overlap', `prefixes of different environments overlap: ${description}`, [], { ...first, ...separation });
}
