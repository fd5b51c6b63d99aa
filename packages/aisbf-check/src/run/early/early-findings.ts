import { performance } from 'node:perf_hooks';
import type { Check } from '../../checks/core/check.js';
import { applyBaseline } from '../../diagnose/policy/baseline.js';
import { failsRun } from '../../diagnose/policy/exit-code.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Interim, InterimReader, Waiting } from '../../probe/interim.js';
import type { RunChecksOptions } from '../run-checks.js';
import { candidatesIn } from './certain-findings.js';
import { MIN_SLOW_PERIOD_MS } from './certainty.js';
import { CertaintyTracker } from './certainty-tracker.js';

/** Test cases that wait for the end of the run learn from new responses without ending, so inspections also repeat on a timer. */
const INSPECTION_INTERVAL_MS = 1000;
/** A healthy cluster may be slow all the time, so inspections for slowness become rarer by this factor. */
const SLOWNESS_BACKOFF_FACTOR = 1.25;

type EarlyOptions = Pick<RunChecksOptions, 'onFinding' | 'first' | 'failOn' | 'baseline' | 'now'>;

/** Inspects a running run and reports each finding once, as soon as it is certain. With `first` it ends the run at the first failure. */
export class EarlyFindings implements InterimReader {
  /** The fingerprints of the findings that were certain when this class ended the run. Undefined if it did not. */
  endedWith: readonly string[] | undefined;
  readonly #reported = new Set<string>();
  readonly #failureTracker: CertaintyTracker;
  /** Slowness has its own tracker, so that it does not use up the time for failures. In a burst of probes only speed can be judged. */
  readonly #slownessTracker: CertaintyTracker;
  /** How many test cases had ended at the last inspection for failures. */
  #endedCaseCount = 0;

  /** @param clock returns milliseconds, and times the inspections */
  constructor(
    readonly checks: readonly Check[],
    readonly options: EarlyOptions,
    clock: () => number = () => performance.now(),
  ) {
    this.#failureTracker = new CertaintyTracker(clock);
    this.#slownessTracker = new CertaintyTracker(clock);
  }

  isDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean {
    return this.#areFailuresDue(results, atMs, isIdle, waiting) || (waiting !== undefined && this.#isSlownessDue(atMs));
  }

  #areFailuresDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, waiting: Waiting | undefined): boolean {
    const tracker = this.#failureTracker;
    if (waiting === 'flowing' || !tracker.isAffordable(atMs)) return false;
    if (this.#reported.size === 0 && atMs >= tracker.nextCertainAtMs) return true;
    const hasMore = results.size > this.#endedCaseCount;
    // A test case that waits for the end may fail unnoticed. That is rare, so this inspects only when the results have doubled.
    if (isIdle && hasMore && results.size >= 2 * this.#endedCaseCount) return true;
    // After the first finding, the others can wait until no probe is pending.
    const isWanted = this.#reported.size === 0 ? hasMore || atMs >= tracker.lastMs + INSPECTION_INTERVAL_MS : hasMore && isIdle;
    return isWanted && [...results.values()].some(({ status }) => status === 'fail' || status === 'unknown');
  }

  /** Slowness is judged by test cases that wait for the end, so no failure announces it. */
  #isSlownessDue(atMs: number): boolean {
    const tracker = this.#slownessTracker;
    const nextMs = Math.max(MIN_SLOW_PERIOD_MS, tracker.lastMs + INSPECTION_INTERVAL_MS, SLOWNESS_BACKOFF_FACTOR * tracker.lastMs);
    return this.#reported.size === 0 && tracker.isAffordable(atMs) && atMs >= Math.min(nextMs, tracker.nextCertainAtMs);
  }

  read(interim: Interim): string | undefined {
    const { onFinding, first, failOn } = this.options;
    const findings = this.#certainIn(interim);
    for (const finding of findings) {
      if (finding.waived !== null || this.#reported.has(fingerprintOf(finding))) continue;
      this.#reported.add(fingerprintOf(finding));
      onFinding?.(finding);
    }
    if (first !== true || !findings.some((finding) => failsRun(finding, failOn))) return undefined;
    this.endedWith = findings.map(fingerprintOf);
    return 'at the first finding';
  }

  #certainIn(interim: Interim): readonly Finding[] {
    const { baseline, now = new Date() } = this.options;
    const { record, verdicts, isIdle, waiting } = interim;
    const atMs = record.ended?.durationMs ?? 0;
    const isForSlowness = waiting !== undefined && !this.#areFailuresDue(verdicts, atMs, isIdle, waiting);
    if (!isForSlowness) this.#endedCaseCount = verdicts.size;
    const tracker = isForSlowness ? this.#slownessTracker : this.#failureTracker;
    const findings = tracker.inspect(atMs, () => candidatesIn(interim, this.checks, now, isForSlowness));
    return baseline === undefined ? findings : applyBaseline(findings, baseline, now);
  }
}
