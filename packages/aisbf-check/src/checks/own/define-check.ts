import type { Check } from '../../engine/check.js';
import type { ResultKind } from '../../model/test-result.js';

/** Defines a custom check with full type inference. `K` declares the codes and data of its results. */
export const defineCheck = <K extends ResultKind = ResultKind>(check: Check<K>): Check<K> => check;
