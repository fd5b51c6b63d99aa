import type { Judging } from '../../engine/judging.js';
import { type CaseId, caseId } from '../../model/case-id.js';
import type { Outcome } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import { isTimedOut, type Ledgers } from '../targets/ledger.js';
import { isAlwaysSlow } from '../targets/slow-targets.js';
import { withheldOutcome } from './permissions.js';

/** The requests in flight, and those that declared tests send last, need time for this many of the longest waits so far. */
const RESERVED_WAITS = 3;
const MIN_RESERVED_SHARE = 0.1;

/** Ends the stages `audit` and `watch` before the time-out, so that a cluster that is only busy still gets a verdict. */
export class OptionalDepth {
  /** The optional test cases that had no result when the first probe was skipped. */
  readonly cutShort = new Set<CaseId>();
  readonly #requiredProbes = new Set<string>();
  /** The test cases of a comparison all yield the same list. Reading it each time would be quadratic. */
  readonly #noted = new WeakSet<readonly ProbeRequest[]>();
  #hasGivenWay = false;

  constructor(
    readonly ledgers: Ledgers,
    readonly signal: AbortSignal,
    readonly timeoutMs: number | undefined,
    readonly isRequired: (test: TestCase) => boolean,
  ) {}

  *track<T>(test: TestCase, generator: Judging<T>): Judging<T> {
    const isRequired = this.isRequired(test);
    let step = generator.next();
    while (step.done !== true) {
      if (isRequired) this.#require(step.value);
      step = generator.next(yield step.value);
    }
    // A test case that still waits at the time-out may have met a hang, so it stays without a result.
    if (this.#hasGivenWay && !isRequired && !this.signal.aborted) this.cutShort.add(caseId(test));
    return step.value;
  }

  skipIfOutOfTime(probe: ProbeRequest): Outcome | undefined {
    if (this.#requiredProbes.has(probe.key) || (probe.kind === 'http' && probe.closesRun)) return undefined;
    this.#hasGivenWay ||= this.#isTimeShort() && this.#isOnlyBusy();
    return this.#hasGivenWay ? withheldOutcome('interrupted', 'it is optional, and the run was close to its time-out') : undefined;
  }

  #require(probes: readonly ProbeRequest[]): void {
    if (this.#noted.has(probes)) return;
    this.#noted.add(probes);
    for (const { key } of probes) this.#requiredProbes.add(key);
  }

  #isTimeShort(): boolean {
    const { timeoutMs } = this;
    const { clock } = this.ledgers;
    if (timeoutMs === undefined || clock.now() < timeoutMs / 2) return false;
    const waitsMs = this.ledgers.all.map(({ longestWaitMs }) => RESERVED_WAITS * longestWaitMs);
    return timeoutMs - clock.now() < Math.max(MIN_RESERVED_SHARE * timeoutMs, ...waitsMs);
  }

  /** If a fault has used up the time, the watchers must go on to name it. */
  #isOnlyBusy(): boolean {
    return !this.ledgers.all.some((ledger) => ledger.failedOrSlow.some(isTimedOut) || isAlwaysSlow(this.ledgers, ledger));
  }
}
