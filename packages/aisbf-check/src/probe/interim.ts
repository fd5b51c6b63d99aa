import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/** How slow components keep a run waiting: `long` for each request under way, or `flowing`, if some were only just sent. */
export type Waiting = 'long' | 'flowing';

/** What a run knows at a quiet moment: no probe is under way, or only those that pause or are slow. */
export interface Interim {
  /** As it would be if the run were interrupted now. */
  readonly record: RunRecord;
  /** Of the test cases that have ended. */
  readonly verdicts: ReadonlyMap<CaseId, TestResult>;
  /** No probe is under way at all. */
  readonly isIdle: boolean;
  /** Undefined: no request waits for the cluster. */
  readonly waiting?: Waiting | undefined;
}

/** Somebody who looks at a run before its end. */
export interface InterimReader {
  /**
   * Whether a look is worth its time, so many milliseconds into the run.
   * @param isIdle no probe is under way at all
   */
  isDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean;
  /** @returns why the run is to end here; undefined: it goes on */
  read(interim: Interim): string | undefined;
}
