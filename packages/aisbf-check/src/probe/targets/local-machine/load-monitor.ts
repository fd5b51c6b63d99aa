import { availableParallelism, loadavg } from 'node:os';
import { type IntervalHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { isLostConnection } from '../../../model/lost-connection.js';
import type { Outcome } from '../../../model/observation.js';
import type { ObserverHealth } from '../../../model/observer-health.js';
import type { Slice } from './starved-spans.js';
import { STARVED_WAITING_SHARE, starvedSpans } from './starved-spans.js';
import { type SystemTimes, systemTimes } from './system-times.js';

/** Returns how long this process waited for a CPU in the given period. A slice that partly overlaps it counts proportionally. */
export const waitedWithin = (slices: readonly Slice[], fromMs: number, toMs: number): number =>
  slices.reduce((sum, slice) => {
    const overlap = Math.min(slice.toMs, toMs) - Math.max(slice.fromMs, fromMs);
    return overlap <= 0 ? sum : sum + ((slice.waitedMs ?? 0) * overlap) / (slice.toMs - slice.fromMs);
  }, 0);

/** The run is measured in consecutive periods of this length, called slices. */
const SLICE_MS = 500;
/** The histogram measures the time between ticks of its timer, so even an idle process shows this delay. */
const RESOLUTION_MS = 10;

const toDelayMs = (nanoseconds: number): number => Math.max(0, Math.round(nanoseconds / 1e6) - RESOLUTION_MS);
const roundedShare = (part: number, whole: number): number => (whole <= 0 ? 0 : Math.round((100 * part) / whole) / 100);

/** Measures event loop delay and CPU starvation during a run, so that the tool does not blame the cluster for its own slowness. */
export class LoadMonitor {
  readonly #totalDelay: IntervalHistogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #sliceDelay: IntervalHistogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #slices: Slice[] = [];
  readonly #startTimes = systemTimes();
  readonly #startCpuUsage = process.cpuUsage();
  readonly #startedMs: number;
  #lastTimes = this.#startTimes;
  #lastMs: number;
  #localFailures = 0;
  #lostConnections = 0;
  readonly #timer: NodeJS.Timeout;
  #pendingClose: NodeJS.Immediate | undefined;

  /** @param now milliseconds since the run began */
  constructor(readonly now: () => number) {
    this.#startedMs = now();
    this.#lastMs = this.#startedMs;
    this.#totalDelay.enable();
    this.#sliceDelay.enable();
    // setImmediate runs after all timers. So the histogram's timer has recorded any stall before the slice is closed.
    this.#timer = setInterval(() => {
      this.#pendingClose = setImmediate(() => this.#closeSlice()).unref();
    }, SLICE_MS).unref();
  }

  /** Counts local failures and lost connections. Only a local failure causes a retry, so each retry counts as a local failure. */
  record(outcome: Outcome, attempt: number): void {
    this.#localFailures += attempt - 1;
    if (outcome.kind !== 'unanswered') return;
    if (outcome.class === 'observer') this.#localFailures++;
    if (isLostConnection(outcome.class)) this.#lostConnections++;
  }

  /** Leaves out the time in which this process waited for a CPU, which is not the cluster's fault. */
  unstarvedMsSince(fromMs: number): number {
    const { slice } = this.#openSlice();
    return slice.toMs - fromMs - waitedWithin([...this.#slices, slice], fromMs, slice.toMs);
  }

  wasStarvedFor(lastMs: number): boolean {
    const maxUnstarvedShare = 1 - STARVED_WAITING_SHARE;
    return this.unstarvedMsSince(this.now() - lastMs) <= maxUnstarvedShare * lastMs;
  }

  #openSlice(): { readonly times: SystemTimes; readonly slice: Slice } {
    const [times, toMs] = [systemTimes(), this.now()];
    const waitedMs = times.waitedMs === undefined ? undefined : times.waitedMs - (this.#lastTimes.waitedMs ?? 0);
    return { times, slice: { fromMs: this.#lastMs, toMs, delayMs: toDelayMs(this.#sliceDelay.max), waitedMs } };
  }

  #closeSlice(): void {
    const { times, slice } = this.#openSlice();
    const { toMs } = slice;
    this.#slices.push(slice);
    this.#sliceDelay.reset();
    this.#lastTimes = times;
    this.#lastMs = toMs;
  }

  close(): ObserverHealth {
    clearInterval(this.#timer);
    clearImmediate(this.#pendingClose);
    this.#closeSlice();
    this.#totalDelay.disable();
    this.#sliceDelay.disable();
    return this.health();
  }

  /** Runs synchronous work of this tool, and discards the slice in which it ran. Such a stall is no sign of a busy machine. */
  runUnmeasured<T>(work: () => T): T {
    this.#closeSlice();
    try {
      return work();
    } finally {
      this.#closeSlice();
      this.#slices.pop();
    }
  }

  health(): ObserverHealth {
    const [load] = loadavg();
    const { user, system } = process.cpuUsage(this.#startCpuUsage);
    const { waitedMs, ticks } = this.#lastTimes;
    const start = this.#startTimes;
    const hasLoad = load !== undefined && load !== 0;
    const hasWaitTimes = waitedMs !== undefined && start.waitedMs !== undefined;
    const hasTicks = ticks !== undefined && start.ticks !== undefined;
    return {
      loopDelayMs: {
        p50: toDelayMs(this.#totalDelay.percentile(50)),
        p99: toDelayMs(this.#totalDelay.percentile(99)),
        max: toDelayMs(this.#totalDelay.max),
      },
      cores: availableParallelism(),
      cpuMs: Math.round((user + system) / 1000),
      ...(hasLoad ? { load: Math.round(load * 10) / 10 } : {}),
      ...(hasWaitTimes ? { waitingShare: roundedShare(waitedMs - start.waitedMs, this.#lastMs - this.#startedMs) } : {}),
      // Stolen ticks are CPU time that the hypervisor gave to other virtual machines.
      ...(hasTicks ? { stolenShare: roundedShare(ticks.stolen - start.ticks.stolen, ticks.all - start.ticks.all) } : {}),
      ownFailures: this.#localFailures,
      lostConnections: this.#lostConnections,
      starved: starvedSpans(this.#slices),
    };
  }
}
