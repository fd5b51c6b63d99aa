import type { ShareTable } from './members.js';
import type { Strata } from './strata.js';
import type { HypothesisGroup } from './suspects.js';

// Strata with the same share for every suspect have the same failure probability. Pooling them into one pattern makes fitting cheap.

export interface Patterns {
  /** The number of patterns. */
  readonly count: number;
  /** The number of suspects. */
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
  readonly patternByStratum: Int32Array;
}

/** Returns the partition without suspects, which has a single pattern. */
export function partitionWithoutSuspects<F extends string>(strata: Strata<F>): Partition {
  const sum = (counts: Float64Array): Float64Array => Float64Array.of(counts.reduce((all, count) => all + count, 0));
  const patterns = {
    count: 1,
    suspects: 0,
    shares: new Float64Array(),
    failed: sum(strata.failed),
    passed: sum(strata.passed),
    strata: Int32Array.of(strata.size),
  };
  return { suspects: [], patterns, patternByStratum: new Int32Array(strata.size) };
}

/**
 * The result of splitting patterns by one more suspect. Each old pattern gets a row of `width` slots: slot 0 for its unexposed strata, and
 * slot `1 + s` for its strata with share index `s`. Each slot that is not empty becomes a new pattern.
 */
interface PatternSplit {
  readonly patterns: Patterns;
  /** The new pattern of each slot. */
  readonly patternBySlot: Int32Array;
  readonly width: number;
}

function splitPatterns<F extends string>(
  partition: Partition,
  { members }: HypothesisGroup,
  strata: Strata<F>,
  shares: ShareTable,
): PatternSplit {
  const { patterns, patternByStratum } = partition;
  const width = shares.values.length + 1;
  const counts = { failed: new Float64Array(patterns.count * width), passed: new Float64Array(patterns.count * width) };
  const strataBySlot = new Int32Array(patterns.count * width);
  const add = (slot: number, failed: number, passed: number, stratumCount: number): void => {
    counts.failed[slot] = (counts.failed[slot] ?? 0) + failed;
    counts.passed[slot] = (counts.passed[slot] ?? 0) + passed;
    strataBySlot[slot] = (strataBySlot[slot] ?? 0) + stratumCount;
  };
  // All strata start in the unexposed slot of their pattern. The exposed ones are then moved to the slot of their share.
  patterns.strata.forEach((stratumCount, pattern) => {
    add(pattern * width, patterns.failed[pattern] ?? 0, patterns.passed[pattern] ?? 0, stratumCount);
  });
  for (let index = 0; index < members.strata.length; index += 1) {
    const stratum = members.strata[index] ?? 0;
    const unexposedSlot = (patternByStratum[stratum] ?? 0) * width;
    const failed = strata.failed[stratum] ?? 0;
    const passed = strata.passed[stratum] ?? 0;
    add(unexposedSlot, -failed, -passed, -1);
    add(unexposedSlot + 1 + (members.shares[index] ?? 0), failed, passed, 1);
  }
  const usedSlots = [...strataBySlot.keys()].filter((slot) => (strataBySlot[slot] ?? 0) > 0);
  const patternBySlot = new Int32Array(strataBySlot.length);
  usedSlots.forEach((slot, newPattern) => {
    patternBySlot[slot] = newPattern;
  });
  const shareOf = (slot: number, suspect: number): number => {
    const isNewSuspect = suspect >= patterns.suspects;
    // The unexposed slot gives the share index -1, and so the share 0.
    if (isNewSuspect) return shares.values[(slot % width) - 1] ?? 0;
    const oldPattern = Math.floor(slot / width);
    return patterns.shares[oldPattern * patterns.suspects + suspect] ?? 0;
  };
  const suspectIndexes = Array.from({ length: patterns.suspects + 1 }, (_, suspect) => suspect);
  return {
    patterns: {
      count: usedSlots.length,
      suspects: suspectIndexes.length,
      shares: Float64Array.from(usedSlots.flatMap((slot) => suspectIndexes.map((suspect) => shareOf(slot, suspect)))),
      failed: Float64Array.from(usedSlots, (slot) => counts.failed[slot] ?? 0),
      passed: Float64Array.from(usedSlots, (slot) => counts.passed[slot] ?? 0),
      strata: Int32Array.from(usedSlots, (slot) => strataBySlot[slot] ?? 0),
    },
    patternBySlot,
    width,
  };
}

/** Returns the patterns after adding a suspect. It visits only the strata of that suspect. */
export const patternsWith = <F extends string>(
  partition: Partition,
  suspect: HypothesisGroup,
  strata: Strata<F>,
  shares: ShareTable,
): Patterns => splitPatterns(partition, suspect, strata, shares).patterns;

export function partitionWithSuspect<F extends string>(
  partition: Partition,
  suspect: HypothesisGroup,
  strata: Strata<F>,
  shares: ShareTable,
): Partition {
  const { patterns, patternBySlot, width } = splitPatterns(partition, suspect, strata, shares);
  // Every stratum is first treated as unexposed. The loop then corrects the exposed strata.
  const patternByStratum = partition.patternByStratum.map((oldPattern) => patternBySlot[oldPattern * width] ?? 0);
  const { members } = suspect;
  for (let index = 0; index < members.strata.length; index += 1) {
    const stratum = members.strata[index] ?? 0;
    const unexposedSlot = (partition.patternByStratum[stratum] ?? 0) * width;
    patternByStratum[stratum] = patternBySlot[unexposedSlot + 1 + (members.shares[index] ?? 0)] ?? 0;
  }
  return { suspects: [...partition.suspects, suspect], patterns, patternByStratum };
}
