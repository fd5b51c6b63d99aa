import { performance } from 'node:perf_hooks';
import type { Check } from '../../checks/core/check.js';
import { applyBaseline } from '../../diagnose/policy/baseline.js';
import { failsRun } from '../../diagnose/policy/exit-code.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Interim, InterimReader, Waiting } from '../../probe/interim.js';
import type { RunChecksOptions } from '../run-checks.js';
import { candidatesIn } from './certain-findings.js';
import { Looks } from './looks.js';
import { SLOW_FOR_MS } from './standing.js';

/** Test cases that wait for the end learn from new responses without ending. */
const AGAIN_AFTER_MS = 1000;
/** A healthy cluster may be slow all the time, so looks for slowness become rarer. */
const LATER_BY = 1.25;

type EarlyOptions = Pick<RunChecksOptions, 'onFinding' | 'first' | 'failOn' | 'baseline' | 'now'>;

/** Tells each finding once, when it is certain, and ends a run that waits for its first. */
export class EarlyFindings implements InterimReader {
  /** Fingerprints of the findings that were certain when it ended the run; undefined: it did not. */
  endedWith: readonly string[] | undefined;
  readonly #told = new Set<string>();
  readonly #forFailures: Looks;
  /** Apart from the others: they must not use up the time of those, and in a burst of probes they show nothing but speed. */
  readonly #forSlowness: Looks;
  /** How many test cases had ended at the last look for failures. */
  #judged = 0;

  /** @param clock in milliseconds, to time its own work */
  constructor(
    readonly checks: readonly Check[],
    readonly options: EarlyOptions,
    clock: () => number = () => performance.now(),
  ) {
    this.#forFailures = new Looks(clock);
    this.#forSlowness = new Looks(clock);
  }

  isDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, waiting?: Waiting): boolean {
    return this.#areFailuresDue(results, atMs, isIdle, waiting) || (waiting !== undefined && this.#isSlownessDue(atMs));
  }

  #areFailuresDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, waiting: Waiting | undefined): boolean {
    const looks = this.#forFailures;
    if (waiting === 'flowing' || !looks.isAffordable(atMs)) return false;
    if (this.#told.size === 0 && atMs >= looks.lastsAtMs) return true;
    const hasMore = results.size > this.#judged;
    // A failure may also be in a test case that waits for the end. That is rare, so a run without any other looks seldom.
    if (isIdle && hasMore && results.size >= 2 * this.#judged) return true;
    // Once something is said, the rest can wait for a moment that disturbs nothing.
    const isWanted = this.#told.size === 0 ? hasMore || atMs >= looks.lastMs + AGAIN_AFTER_MS : hasMore && isIdle;
    return isWanted && [...results.values()].some(({ status }) => status === 'fail' || status === 'unknown');
  }

  /** Slowness is judged by test cases that wait for the end, so no failure announces it. */
  #isSlownessDue(atMs: number): boolean {
    const looks = this.#forSlowness;
    const nextMs = Math.max(SLOW_FOR_MS, looks.lastMs + AGAIN_AFTER_MS, LATER_BY * looks.lastMs);
    return this.#told.size === 0 && looks.isAffordable(atMs) && atMs >= Math.min(nextMs, looks.lastsAtMs);
  }

  read(interim: Interim): string | undefined {
    const { onFinding, first, failOn } = this.options;
    const findings = this.#certainIn(interim);
    for (const finding of findings) {
      if (finding.waived !== null || this.#told.has(fingerprintOf(finding))) continue;
      this.#told.add(fingerprintOf(finding));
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
    if (!isForSlowness) this.#judged = verdicts.size;
    const looks = isForSlowness ? this.#forSlowness : this.#forFailures;
    const findings = looks.take(atMs, () => candidatesIn(interim, this.checks, now, isForSlowness));
    return baseline === undefined ? findings : applyBaseline(findings, baseline, now);
  }
}
