import type { Cluster } from '../cluster-file/cluster.js';
import type { CaseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultStatus, TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/** The state of the requests in flight. `long` means that all have been waiting for a while. `flowing` means that some were only just sent. */
export type Waiting = 'long' | 'flowing';

/** A snapshot of a run in progress. Taking a snapshot pauses this process, so none is taken while the pause would distort a latency measurement. */
export interface RunSnapshot {
  /** The record as it would be if the run were interrupted now. */
  readonly record: RunRecord;
  readonly results: ReadonlyMap<CaseId, TestResult>;
  readonly isIdle: boolean;
  /** Undefined if no request is waiting for the cluster. */
  readonly waiting?: Waiting | undefined;
}

export interface RunSnapshotReader {
  /** @param atMs milliseconds since the run began */
  isDue(results: RunSnapshot['results'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean;
  /** Returns a reason to end the run now, or undefined to continue. */
  read(snapshot: RunSnapshot): string | undefined;
}

/** Follows the test cases of a run. It gets no text of a response, so it is told at once even if a spec may still capture a secret. */
export interface TestListener {
  /** A quick run plans again each time it goes on. */
  planned(cluster: Cluster, testCases: readonly TestCase[]): void;
  ended(test: TestCase, status: ResultStatus): void;
}
