import { expect } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { contractOf } from '../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../packages/aisbf-check/src/judge/judge.js';
import { caseId } from '../../packages/aisbf-check/src/model/case-id.js';
import type { TestResult } from '../../packages/aisbf-check/src/model/test-result.js';
import { type RunChecksOptions, type RunChecksResult, runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';

/** Returns the parts of a result that a user sees. */
const textOf = ({ status, code, reason }: TestResult): string => `${status} ${code}: ${reason}`;

/** Runs checks, and asserts that judging the record gives the same results as the live run. */
export async function runAndReplay(options: RunChecksOptions): Promise<RunChecksResult> {
  const live = new Map<string, string>();
  const result = await runChecks({ ...options, onJudged: (test, result) => void live.set(caseId(test), textOf(result)) });
  const { observer: _, ...ended } = result.view.record.ended ?? {};
  // The observations of this machine and the repeats are omitted, because the diagnosis revises results with them.
  const { repeated: __, ...once } = result.view.record;
  const replayed = judgeRecord({ ...once, ...('type' in ended ? { ended } : {}) }, result.view.checks ?? allChecks, contractOf);
  expect(Object.fromEntries(replayed.cases.map(({ id, result }) => [id, textOf(result)]))).toEqual(Object.fromEntries(live));
  return result;
}
