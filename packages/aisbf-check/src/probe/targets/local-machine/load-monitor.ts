import { availableParallelism, loadavg } from 'node:os';
import { type IntervalHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { isLostConnection } from '../../../model/lost-connection.js';
import type { Outcome } from '../../../model/observation.js';
import type { ObserverHealth } from '../../../model/observer-health.js';
import type { Slice } from './starved-spans.js';
import { starvedSpans, WAITING_SHARE } from './starved-spans.js';
import { type SystemTimes, systemTimes } from './system-times.js';

/** How long this process had work and no processor in that time, in milliseconds; a stretch that is only partly in it counts for that part. */
export const waitedWithin = (slices: readonly Slice[], fromMs: number, toMs: number): number =>
  slices.reduce((sum, slice) => {
    const overlap = Math.min(slice.toMs, toMs) - Math.max(slice.fromMs, fromMs);
    return overlap <= 0 ? sum : sum + ((slice.waitedMs ?? 0) * overlap) / (slice.toMs - slice.fromMs);
  }, 0);

const SLICE_MS = 500;
/** The histogram counts from one tick of its timer to the next, so an idle process shows this much. */
const RESOLUTION_MS = 10;

const inMs = (nanoseconds: number): number => Math.max(0, Math.round(nanoseconds / 1e6) - RESOLUTION_MS);
const share = (part: number, whole: number): number => (whole <= 0 ? 0 : Math.round((100 * part) / whole) / 100);

/** Watches this process and its machine while a run goes on: a tool that is too slow itself must not call others slow. */
export class ObserverWatch {
  readonly #whole: IntervalHistogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #slice: IntervalHistogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #slices: Slice[] = [];
  readonly #first = systemTimes();
  readonly #usedBefore = process.cpuUsage();
  readonly #startedMs: number;
  #last = this.#first;
  #lastMs: number;
  #ownFailures = 0;
  #lost = 0;
  readonly #timer: NodeJS.Timeout;
  #cutting: NodeJS.Immediate | undefined;

  /** @param now milliseconds since the run began */
  constructor(readonly now: () => number) {
    this.#startedMs = now();
    this.#lastMs = this.#startedMs;
    this.#whole.enable();
    this.#slice.enable();
    // After all timers: Node calls its own first, and the histogram's, which counts a stand-still, would come too late for the slice.
    this.#timer = setInterval(() => {
      this.#cutting = setImmediate(() => this.#cut()).unref();
    }, SLICE_MS).unref();
  }

  /** Counts what a request says of this machine. It is sent again only where this machine failed. */
  record(outcome: Outcome, attempt: number): void {
    this.#ownFailures += attempt - 1;
    if (outcome.kind !== 'unanswered') return;
    if (outcome.class === 'observer') this.#ownFailures++;
    if (isLostConnection(outcome.class)) this.#lost++;
  }

  /**
   * How long something took that began then, in milliseconds, without the time in which this process had work and no processor. What else runs on
   * this machine waits as well, the nodes of a lab among it.
   */
  takenSince(fromMs: number): number {
    const { slice } = this.#current();
    return slice.toMs - fromMs - waitedWithin([...this.#slices, slice], fromMs, slice.toMs);
  }

  /** Whether this process had work and no processor for nearly all of the last so many milliseconds. */
  wasStarvedFor(lastMs: number): boolean {
    return this.takenSince(this.now() - lastMs) <= (1 - WAITING_SHARE) * lastMs;
  }

  /** What happened since the last cut. */
  #current(): { readonly times: SystemTimes; readonly slice: Slice } {
    const [times, toMs] = [systemTimes(), this.now()];
    const waitedMs = times.waitedMs === undefined ? undefined : times.waitedMs - (this.#last.waitedMs ?? 0);
    return { times, slice: { fromMs: this.#lastMs, toMs, delayMs: inMs(this.#slice.max), waitedMs } };
  }

  #cut(): void {
    const { times, slice } = this.#current();
    const { toMs } = slice;
    this.#slices.push(slice);
    this.#slice.reset();
    this.#last = times;
    this.#lastMs = toMs;
  }

  /** Ends the watch. */
  close(): ObserverHealth {
    clearInterval(this.#timer);
    clearImmediate(this.#cutting);
    this.#cut();
    this.#whole.disable();
    this.#slice.disable();
    return this.health();
  }

  /** Does work of our own in a quiet moment of the run. The stand-still is no sign of a busy machine, so it is in no slice. */
  aside<T>(work: () => T): T {
    this.#cut();
    try {
      return work();
    } finally {
      this.#cut();
      this.#slices.pop();
    }
  }

  /** How this machine was doing until the last cut. */
  health(): ObserverHealth {
    const [load] = loadavg();
    const { user, system } = process.cpuUsage(this.#usedBefore);
    const { waitedMs, ticks } = this.#last;
    const [firstWaited, firstTicks] = [this.#first.waitedMs, this.#first.ticks];
    return {
      loopDelayMs: { p50: inMs(this.#whole.percentile(50)), p99: inMs(this.#whole.percentile(99)), max: inMs(this.#whole.max) },
      cores: availableParallelism(),
      cpuMs: Math.round((user + system) / 1000),
      ...(load === undefined || load === 0 ? {} : { load: Math.round(load * 10) / 10 }),
      ...(waitedMs === undefined || firstWaited === undefined
        ? {}
        : { waitingShare: share(waitedMs - firstWaited, this.#lastMs - this.#startedMs) }),
      ...(ticks === undefined || firstTicks === undefined
        ? {}
        : { stolenShare: share(ticks.stolen - firstTicks.stolen, ticks.all - firstTicks.all) }),
      ownFailures: this.#ownFailures,
      lostConnections: this.#lost,
      starved: starvedSpans(this.#slices),
    };
  }
}
