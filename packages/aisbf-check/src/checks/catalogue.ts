import type { CheckCatalogue } from '../engine/catalogue.js';
import type { StageOf } from '../engine/check.js';
import { allChecks, checkById } from './registry.js';

/** A user's own checks belong to `verify`. */
export const stageOf: StageOf = (testCase) => checkById(testCase.check)?.stage?.(testCase) ?? 'verify';

export const checkCatalogue: CheckCatalogue = {
  builtInChecks: allChecks,
  stageOf,
  usualCostOf: (testCase, ctx) => checkById(testCase.check)?.usualCost?.(testCase, ctx),
};
