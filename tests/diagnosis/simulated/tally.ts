import { findingsFor } from './locate-world.js';
import { type Finding, scoreOf } from './score.js';
import type { World } from './world.js';

/** Counts over many worlds. */
export interface Tally {
  readonly worlds: number;
  readonly exact: number;
  readonly wrongButSure: number;
  readonly wrongWithoutAlternative: number;
  readonly sure: number;
  readonly alternatives: number;
  readonly kinds: Readonly<Record<Finding['kind'], number>>;
}

const count = <T>(items: readonly T[], isCounted: (item: T) => boolean): number => items.filter(isCounted).length;

/** Locates the causes of every world and sums up the scores of the findings. */
export function tallyOf(worlds: Iterable<World>, findingsOf = findingsFor): Tally {
  const results = Array.from(worlds, (world) => {
    const findings = findingsOf(world.outcomes);
    return { findings, score: scoreOf(world, findings) };
  });
  const scores = results.map(({ score }) => score);
  const kinds = results.flatMap(({ findings }) => findings.map(({ kind }) => kind));
  const ofKind = (kind: Finding['kind']): number => count(kinds, (one) => one === kind);
  return {
    worlds: scores.length,
    exact: count(scores, ({ isExact }) => isExact),
    wrongButSure: count(scores, ({ isWrongButSure }) => isWrongButSure),
    wrongWithoutAlternative: count(scores, ({ isWrongWithoutAlternative }) => isWrongWithoutAlternative),
    sure: count(scores, ({ isSure }) => isSure),
    alternatives: scores.reduce((sum, { alternatives }) => sum + alternatives, 0),
    kinds: {
      attributed: ofKind('attributed'),
      aliased: ofKind('aliased'),
      ambiguous: ofKind('ambiguous'),
      everything: ofKind('everything'),
      unattributed: ofKind('unattributed'),
    },
  };
}
