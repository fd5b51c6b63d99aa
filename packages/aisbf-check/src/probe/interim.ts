import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/** What a run knows at a quiet moment: no probe is under way, or only those that pause or are slow. */
export interface Interim {
  /** As it would be if the run were interrupted now. */
  readonly record: RunRecord;
  /** Of the test cases that have ended. */
  readonly verdicts: ReadonlyMap<CaseId, TestResult>;
  /** No probe is under way at all. */
  readonly isIdle: boolean;
  /** Slow components are still responding to a burst of probes: only their speed is known yet. */
  readonly isFlowing: boolean;
}

/** Somebody who looks at a run before its end. */
export interface InterimReader {
  /**
   * Whether a look is worth its time, so many milliseconds into the run.
   * @param isIdle no probe is under way at all
   * @param isKeptWaiting a component is slow to respond
   */
  isDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, isKeptWaiting?: boolean): boolean;
  /** @returns why the run is to end here; undefined: it goes on */
  read(interim: Interim): string | undefined;
}
