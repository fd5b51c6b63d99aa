import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/** Describes the requests in flight: `long` if all have waited for a while, `flowing` if some were only just sent. */
export type Waiting = 'long' | 'flowing';

/** A snapshot of a run in progress. Taking it pauses this process, so it is taken only when no timed probe would be distorted. */
export interface RunSnapshot {
  /** The record as it would be if the run were interrupted now. */
  readonly record: RunRecord;
  /** The results of the test cases that have ended. */
  readonly verdicts: ReadonlyMap<CaseId, TestResult>;
  /** True if no probe is pending at all. */
  readonly isIdle: boolean;
  /** Undefined if no request is waiting for the cluster. */
  readonly waiting?: Waiting | undefined;
}

/** Inspects snapshots of a run before it ends, for example to report findings early. */
export interface RunSnapshotReader {
  /**
   * Returns true if a snapshot should be taken now.
   * @param atMs milliseconds since the run began
   * @param isIdle true if no probe is pending at all
   */
  isDue(results: RunSnapshot['verdicts'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean;
  /** Returns a reason to end the run now, or undefined to continue. */
  read(interim: RunSnapshot): string | undefined;
}
