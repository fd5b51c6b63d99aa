import type { ShareTable } from './members.js';
import type { Strata } from './strata.js';
import type { HypothesisGroup } from './suspects.js';

/**
 * Failure counts by exposure pattern. A stratum is a set of requests with the same factor levels. Strata with the same exposure share for
 * every suspect have the same failure probability, so they are pooled into one pattern, which makes fitting cheap.
 */
export interface Patterns {
  readonly count: number;
  readonly suspects: number;
  /** The share of suspect `s` in pattern `p` is at `p * suspects + s`. */
  readonly shares: Float64Array;
  readonly failed: Float64Array;
  readonly passed: Float64Array;
  /** The number of strata in each pattern. */
  readonly strata: Int32Array;
}

/** The assignment of all strata to the exposure patterns of some suspects. */
export interface Partition {
  readonly suspects: readonly HypothesisGroup[];
  readonly patterns: Patterns;
  /** The pattern of each stratum. */
  readonly of: Int32Array;
}

/** Returns the partition without suspects, which has a single pattern. */
export function undivided<F extends string>(strata: Strata<F>): Partition {
  const sum = (counts: Float64Array): Float64Array => Float64Array.of(counts.reduce((all, count) => all + count, 0));
  const patterns = {
    count: 1,
    suspects: 0,
    shares: new Float64Array(),
    failed: sum(strata.failed),
    passed: sum(strata.passed),
    strata: Int32Array.of(strata.size),
  };
  return { suspects: [], patterns, of: new Int32Array(strata.size) };
}

interface Division {
  readonly patterns: Patterns;
  /** Maps old pattern `p` to its new patterns: index `p * width` for unexposed strata, `p * width + 1 + s` for those with share index `s`. */
  readonly places: Int32Array;
  readonly width: number;
}

/** Splits each pattern by the exposure to one more suspect. */
function divide<F extends string>(partition: Partition, { members }: HypothesisGroup, strata: Strata<F>, shares: ShareTable): Division {
  const { patterns, of } = partition;
  const width = shares.values.length + 1;
  const counts = { failed: new Float64Array(patterns.count * width), passed: new Float64Array(patterns.count * width) };
  const size = new Int32Array(patterns.count * width);
  const add = (slot: number, failed: number, passed: number, stratumCount: number): void => {
    counts.failed[slot] = (counts.failed[slot] ?? 0) + failed;
    counts.passed[slot] = (counts.passed[slot] ?? 0) + passed;
    size[slot] = (size[slot] ?? 0) + stratumCount;
  };
  patterns.strata.forEach((stratumCount, pattern) => {
    add(pattern * width, patterns.failed[pattern] ?? 0, patterns.passed[pattern] ?? 0, stratumCount);
  });
  for (let at = 0; at < members.strata.length; at += 1) {
    const stratum = members.strata[at] ?? 0;
    const pattern = (of[stratum] ?? 0) * width;
    const [failed, passed] = [strata.failed[stratum] ?? 0, strata.passed[stratum] ?? 0];
    add(pattern, -failed, -passed, -1);
    add(pattern + 1 + (members.shares[at] ?? 0), failed, passed, 1);
  }
  const usedSlots = [...size.keys()].filter((place) => (size[place] ?? 0) > 0);
  const places = new Int32Array(size.length);
  usedSlots.forEach((place, at) => {
    places[place] = at;
  });
  const shareOf = (slot: number, suspect: number): number =>
    suspect < patterns.suspects
      ? (patterns.shares[Math.floor(slot / width) * patterns.suspects + suspect] ?? 0)
      : (shares.values[(slot % width) - 1] ?? 0);
  const suspects = Array.from({ length: patterns.suspects + 1 }, (_, suspect) => suspect);
  return {
    patterns: {
      count: usedSlots.length,
      suspects: suspects.length,
      shares: Float64Array.from(usedSlots.flatMap((place) => suspects.map((suspect) => shareOf(place, suspect)))),
      failed: Float64Array.from(usedSlots, (place) => counts.failed[place] ?? 0),
      passed: Float64Array.from(usedSlots, (place) => counts.passed[place] ?? 0),
      strata: Int32Array.from(usedSlots, (place) => size[place] ?? 0),
    },
    places,
    width,
  };
}

/** Returns the patterns after adding a suspect. It visits only the strata of that suspect. */
export const patternsWith = <F extends string>(
  partition: Partition,
  suspect: HypothesisGroup,
  strata: Strata<F>,
  shares: ShareTable,
): Patterns => divide(partition, suspect, strata, shares).patterns;

/** Returns the partition after adding a suspect. */
export function dividedBy<F extends string>(
  partition: Partition,
  suspect: HypothesisGroup,
  strata: Strata<F>,
  shares: ShareTable,
): Partition {
  const { patterns, places, width } = divide(partition, suspect, strata, shares);
  const of = partition.of.map((pattern) => places[pattern * width] ?? 0);
  const { members } = suspect;
  for (let at = 0; at < members.strata.length; at += 1) {
    const stratum = members.strata[at] ?? 0;
    of[stratum] = places[(partition.of[stratum] ?? 0) * width + 1 + (members.shares[at] ?? 0)] ?? 0;
  }
  return { suspects: [...partition.suspects, suspect], patterns, of };
}
