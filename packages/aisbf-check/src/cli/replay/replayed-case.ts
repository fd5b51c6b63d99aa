import type { JudgedCase } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';

/** What became of a test case that had failed. */
export interface ReplayedCase {
  readonly id: CaseId;
  readonly outcome: 'fixed' | 'still-fails' | 'different' | 'cannot-replay';
  /** What is wrong now, or why nobody can tell; empty where it is fixed. */
  readonly why: string;
}

/**
 * Compares a failed test case with its replay.
 *
 * @param now undefined: the cluster file or this version of aisbf-check has it no more
 */
export function replayedCase({ id, verdict: before }: JudgedCase, now: JudgedCase | undefined): ReplayedCase {
  if (now === undefined)
    return { id, outcome: 'cannot-replay', why: 'there is no such test case any more: compare the cluster file with that of the record' };
  const { status, code, reason } = now.verdict;
  if (status === 'pass') return { id, outcome: 'fixed', why: '' };
  if (status !== 'fail') return { id, outcome: 'cannot-replay', why: reason };
  if (code === before.code) return { id, outcome: 'still-fails', why: reason };
  return { id, outcome: 'different', why: `${reason} (before: ${before.reason})` };
}
