import { test } from 'vitest';
import { type CaseResult, plainOutcome } from './case-result.js';
import { endTest } from './end-test.js';

/** Defines one test for each result, named by its id. */
export function defineCaseTests(results: readonly CaseResult[]): void {
  for (const result of results) test(result.id, (context) => endTest(plainOutcome(result), context));
}
