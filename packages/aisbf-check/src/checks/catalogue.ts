import type { CheckCatalogue } from '../engine/catalogue.js';
import type { StageOf } from '../engine/check.js';
import { allChecks, checkById } from './registry.js';

/** A user's own checks belong to `verify`. */
export const stageOf: StageOf = (test) => checkById(test.check)?.stage?.(test) ?? 'verify';

export const checkCatalogue: CheckCatalogue = {
  builtInChecks: allChecks,
  stageOf,
  usualCostOf: (test, ctx) => checkById(test.check)?.usualCost?.(test, ctx),
};
