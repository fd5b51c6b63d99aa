import { performance } from 'node:perf_hooks';
import { applyBaseline } from '../../diagnose/policy/baseline.js';
import type { Check } from '../../engine/check.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { RunSnapshot, RunSnapshotReader, Waiting } from '../../runner/interim.js';
import { failsRun } from '../../verdict/exit-code.js';
import type { RunChecksOptions } from '../run-checks-options.js';
import { candidatesIn } from './certain-findings.js';
import { MIN_SLOW_PERIOD_MS } from './certainty.js';
import { CertaintyTracker } from './certainty-tracker.js';

/** Inspections also repeat on a timer. Some test cases evaluate all responses of the run, so their evidence grows while no new result arrives. */
const INSPECTION_INTERVAL_MS = 1000;
/** A healthy cluster may be slow all the time, so the next inspection for slowness waits until the elapsed time has grown by this factor. */
const SLOWNESS_BACKOFF_FACTOR = 1.25;

type EarlyOptions = Pick<RunChecksOptions, 'onFinding' | 'first' | 'failOn' | 'baseline' | 'now'>;

/** Inspects a run in progress, and reports each finding once, as soon as it is certain. With the option `first`, the first failure ends the run. */
export class EarlyFindings implements RunSnapshotReader {
  /** The fingerprints of the findings that were certain when this class ended the run. Undefined if it did not. */
  endedWith: readonly string[] | undefined;
  readonly reported = new Set<string>();
  readonly #failureTracker: CertaintyTracker;
  /** Inspections for slowness have their own tracker, so that they do not use up the time allowance of inspections for failures. */
  readonly #slownessTracker: CertaintyTracker;
  #endedCaseCount = 0;

  constructor(
    readonly checks: readonly Check[],
    readonly options: EarlyOptions,
    clock: () => number = () => performance.now(),
  ) {
    this.#failureTracker = new CertaintyTracker(clock);
    this.#slownessTracker = new CertaintyTracker(clock);
  }

  /**
   * Whether to inspect the run now.
   * @param results the results of the test cases that have ended
   * @param atMs the time since the start of the run
   * @param isIdle true if no probe is pending
   * @param waiting `long` if all requests in flight have waited for a while, `flowing` if some were only just sent, undefined if there are none
   */
  isDue(results: RunSnapshot['results'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean {
    return this.#areFailuresDue(results, atMs, isIdle, waiting) || (waiting !== undefined && this.#isSlownessDue(atMs));
  }

  #areFailuresDue(results: RunSnapshot['results'], atMs: number, isIdle: boolean, waiting: Waiting | undefined): boolean {
    const tracker = this.#failureTracker;
    if (waiting === 'flowing' || !tracker.isAffordable(atMs)) return false;
    const hasReportedNothing = this.reported.size === 0;
    if (hasReportedNothing && atMs >= tracker.nextCertainAtMs) return true;
    const hasNewResults = results.size > this.#endedCaseCount;
    // An unfinished test case may be failing even if all results are passes. This is rare, so we look only when the number of results has doubled.
    const hasDoubled = hasNewResults && results.size >= 2 * this.#endedCaseCount;
    if (isIdle && hasDoubled) return true;
    const isTimerDue = atMs >= tracker.lastMs + INSPECTION_INTERVAL_MS;
    const isWanted = hasReportedNothing ? hasNewResults || isTimerDue : hasNewResults && isIdle;
    return isWanted && [...results.values()].some(({ status }) => status === 'fail' || status === 'unknown');
  }

  /** Inspections for slowness depend on time alone, because the test cases that detect slowness have no result before the run ends. */
  #isSlownessDue(atMs: number): boolean {
    const tracker = this.#slownessTracker;
    const nextMs = Math.max(MIN_SLOW_PERIOD_MS, tracker.lastMs + INSPECTION_INTERVAL_MS, SLOWNESS_BACKOFF_FACTOR * tracker.lastMs);
    const dueAtMs = Math.min(nextMs, tracker.nextCertainAtMs);
    return this.reported.size === 0 && tracker.isAffordable(atMs) && atMs >= dueAtMs;
  }

  /** Inspects a snapshot and reports its new certain findings. Returns the reason for ending the run, or undefined to let it continue. */
  read(snapshot: RunSnapshot): string | undefined {
    const { onFinding, failOn } = this.options;
    const findings = this.#findCertainFindings(snapshot);
    for (const finding of findings) {
      if (finding.waived !== null || this.reported.has(fingerprintOf(finding))) continue;
      this.reported.add(fingerprintOf(finding));
      onFinding?.(finding);
    }
    if (this.options.first !== true || !findings.some((finding) => failsRun(finding, failOn))) return undefined;
    this.endedWith = findings.map(fingerprintOf);
    return 'at the first finding';
  }

  #findCertainFindings(snapshot: RunSnapshot): readonly Finding[] {
    const { baseline, now = new Date() } = this.options;
    const { record, results, isIdle, waiting } = snapshot;
    // The record of a snapshot ends at the moment of the snapshot.
    const atMs = record.ended?.durationMs ?? 0;
    const isForSlowness = waiting !== undefined && !this.#areFailuresDue(results, atMs, isIdle, waiting);
    if (!isForSlowness) this.#endedCaseCount = results.size;
    const tracker = isForSlowness ? this.#slownessTracker : this.#failureTracker;
    const findings = tracker.inspect(atMs, () => candidatesIn(snapshot, this.checks, now, isForSlowness));
    return baseline === undefined ? findings : applyBaseline(findings, baseline, now);
  }
}
