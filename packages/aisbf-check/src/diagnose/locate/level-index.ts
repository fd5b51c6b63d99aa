import type { Level } from './observation.js';

/** Numbers levels in the order in which they first appear, so that they can be stored in typed arrays. */
export interface LevelIndex<F extends string> {
  readonly levels: readonly Level<F>[];
  /** Returns the index of a level. A new level is added first. */
  indexOf(level: Level<F>): number;
  ofFactor(factor: F): readonly number[];
}

export function levelIndex<F extends string>(): LevelIndex<F> {
  const levels: Level<F>[] = [];
  const indexesByFactor = new Map<F, Map<string, number>>();
  return {
    levels,
    indexOf: ({ factor, level }) => {
      let indexes = indexesByFactor.get(factor);
      if (indexes === undefined) {
        indexes = new Map();
        indexesByFactor.set(factor, indexes);
      }
      let index = indexes.get(level);
      if (index === undefined) {
        index = levels.push({ factor, level }) - 1;
        indexes.set(level, index);
      }
      return index;
    },
    ofFactor: (factor) => [...(indexesByFactor.get(factor)?.values() ?? [])],
  };
}
