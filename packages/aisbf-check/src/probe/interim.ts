import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/** The state of the requests in flight. `long` means that all have been waiting for a while. `flowing` means that some were only just sent. */
export type Waiting = 'long' | 'flowing';

/** A snapshot of a run in progress. Taking a snapshot pauses this process, so none is taken while the pause would distort a latency measurement. */
export interface RunSnapshot {
  /** The record as it would be if the run were interrupted now. */
  readonly record: RunRecord;
  /** The results of the test cases that have ended. */
  readonly verdicts: ReadonlyMap<CaseId, TestResult>;
  /** True if no request is pending at all. */
  readonly isIdle: boolean;
  /** Undefined if no request is waiting for the cluster. */
  readonly waiting?: Waiting | undefined;
}

/** Inspects snapshots of a run before it ends, for example to report findings early. */
export interface RunSnapshotReader {
  /**
   * Returns true if a snapshot should be taken now.
   * @param atMs milliseconds since the run began
   * @param isIdle true if no request is pending at all
   */
  isDue(results: RunSnapshot['verdicts'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean;
  /** Returns a reason to end the run now, or undefined to continue. */
  read(snapshot: RunSnapshot): string | undefined;
}
