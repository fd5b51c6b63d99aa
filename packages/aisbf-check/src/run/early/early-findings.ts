import { performance } from 'node:perf_hooks';
import type { Check } from '../../checks/core/check.js';
import { applyBaseline } from '../../diagnose/baseline.js';
import { failsRun } from '../../diagnose/exit-code.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Interim, InterimReader } from '../../probe/interim.js';
import type { RunChecksOptions } from '../run-checks.js';
import { type Candidate, candidatesIn } from './certain-findings.js';

/** No look begins once all before it took this long and a tenth of the run: the work cannot grow with rounds times test cases. */
const FREE_MS = 1000;
const SHARE_OF_RUN = 0.1;
/** Test cases that wait for the end learn from new responses without ending. */
const AGAIN_AFTER_MS = 1000;

type EarlyOptions = Pick<RunChecksOptions, 'onFinding' | 'first' | 'failOn' | 'baseline' | 'now'>;

/** Tells each finding once, when it is certain, and ends a run that waits for its first. */
export class EarlyFindings implements InterimReader {
  /** Fingerprints of the findings that were certain when it ended the run; undefined: it did not. */
  endedWith: readonly string[] | undefined;
  readonly #told = new Set<string>();
  /** How many test cases had ended at the last look. */
  #judged = 0;
  #lookedAtMs = 0;
  #spentMs = 0;
  /** By fingerprint: since when every look has had it. */
  #sinceMs: ReadonlyMap<string, number> = new Map();
  /** When a finding of the last look will have lasted. */
  #lastsAtMs = Number.POSITIVE_INFINITY;

  /** @param clock in milliseconds, to time its own work */
  constructor(
    readonly checks: readonly Check[],
    readonly options: EarlyOptions,
    readonly clock: () => number = () => performance.now(),
  ) {}

  isDue(results: Interim['verdicts'], atMs: number, isIdle: boolean, isKeptWaiting = false): boolean {
    if (this.#spentMs > FREE_MS + SHARE_OF_RUN * atMs) return false;
    if (this.#told.size === 0 && atMs >= this.#lastsAtMs) return true;
    const hasMore = results.size > this.#judged;
    const isTimeAgain = atMs >= this.#lookedAtMs + AGAIN_AFTER_MS;
    // Slowness is judged by test cases that wait for the end.
    if (this.#told.size === 0 && isKeptWaiting && isTimeAgain) return true;
    // A failure may also be in a test case that waits for the end. That is rare, so a run without any other looks seldom.
    if (isIdle && hasMore && results.size >= 2 * this.#judged) return true;
    // Once something is said, the rest can wait for a moment that disturbs nothing.
    const isWanted = this.#told.size === 0 ? hasMore || isTimeAgain : hasMore && isIdle;
    return isWanted && [...results.values()].some(({ status }) => status === 'fail' || status === 'unknown');
  }

  read(interim: Interim): string | undefined {
    const { onFinding, first, failOn } = this.options;
    this.#judged = interim.verdicts.size;
    this.#lookedAtMs = interim.record.ended?.durationMs ?? 0;
    this.#lastsAtMs = Number.POSITIVE_INFINITY;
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
    const fromMs = this.clock();
    const candidates = candidatesIn(interim, this.checks, now);
    const tookMs = this.clock() - fromMs;
    this.#spentMs += tookMs;
    // The run stands still during a look, so that time proves nothing.
    const sinceOf = (finding: Finding): number => this.#sinceMs.get(fingerprintOf(finding)) ?? this.#lookedAtMs + tookMs;
    this.#sinceMs = new Map(candidates.map(({ finding }) => [fingerprintOf(finding), sinceOf(finding)]));
    const certainAtMs = ({ finding, afterMs }: Candidate): number => (afterMs === 0 ? 0 : sinceOf(finding) + afterMs);
    this.#lastsAtMs = Math.min(...candidates.map(certainAtMs).filter((ms) => ms > this.#lookedAtMs));
    const findings = candidates.filter((one) => certainAtMs(one) <= this.#lookedAtMs).map(({ finding }) => finding);
    return baseline === undefined ? findings : applyBaseline(findings, baseline, now);
  }
}
