import { availableParallelism, loadavg } from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { isLostConnection } from '../../../model/lost-connection.js';
import type { Outcome } from '../../../model/observation.js';
import type { ObserverHealth } from '../../../model/observer-health.js';
import type { Slice } from './starved-spans.js';
import { STARVED_WAITING_SHARE, starvedSpans } from './starved-spans.js';
import { type SystemTimes, systemTimes } from './system-times.js';

/** The run is measured in consecutive periods of this length, called slices. */
const SLICE_MS = 500;
/** The histogram measures the time between ticks of its timer, so even an idle process shows this delay. */
const RESOLUTION_MS = 10;

/**
 * Returns how long this process waited for a CPU in the given period. A slice that partly overlaps the period counts proportionally.
 * @example The slice from 500 to 1000 ms has 400 ms of waiting. The period from 600 to 700 ms gets a fifth of that: 80 ms.
 */
export function cpuWaitWithin(slices: readonly Slice[], fromMs: number, toMs: number): number {
  let totalMs = 0;
  for (const slice of slices) {
    const overlapMs = Math.min(slice.toMs, toMs) - Math.max(slice.fromMs, fromMs);
    if (overlapMs > 0) totalMs += ((slice.cpuWaitMs ?? 0) * overlapMs) / (slice.toMs - slice.fromMs);
  }
  return totalMs;
}

const toDelayMs = (nanoseconds: number): number => Math.max(0, Math.round(nanoseconds / 1e6) - RESOLUTION_MS);
const roundedShare = (part: number, whole: number): number => (whole <= 0 ? 0 : Math.round((100 * part) / whole) / 100);

/**
 * Measures event loop delay and CPU starvation during a run, so that the tool does not blame the cluster for its own slowness. A process is
 * starved while it is ready to run but waits for a CPU. The "observer" is the machine that runs this tool.
 */
export class LoadMonitor {
  readonly #totalDelay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #sliceDelay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #slices: Slice[] = [];
  readonly #startTimes = systemTimes();
  readonly #startCpuUsage = process.cpuUsage();
  readonly #startedMs: number;
  #sliceStartTimes = this.#startTimes;
  #sliceStartMs: number;
  #observerFailures = 0;
  #lostConnections = 0;
  readonly #timer: NodeJS.Timeout;
  #pendingClose: NodeJS.Immediate | undefined;
  #firstTick: NodeJS.Timeout | undefined;
  #firstDelayMs = 0;

  /** @param now milliseconds since the run began */
  constructor(readonly now: () => number) {
    this.#startedMs = now();
    this.#sliceStartMs = this.#startedMs;
    this.#totalDelay.enable();
    this.#sliceDelay.enable();
    // setImmediate runs after all timers. So the histogram's timer has recorded any stall before the slice is closed.
    this.#timer = setInterval(() => {
      this.#pendingClose = setImmediate(() => {
        this.#closeSlice();
        this.#measureFirstTick();
      }).unref();
    }, SLICE_MS).unref();
  }

  /** After a reset, the histogram ignores the time until its next tick, and would miss a stall that begins then. */
  #measureFirstTick(): void {
    this.#firstTick = setTimeout(() => {
      this.#firstDelayMs = this.now() - this.#sliceStartMs - RESOLUTION_MS;
    }, RESOLUTION_MS).unref();
  }

  /**
   * Counts lost connections, and failures of the observer such as running out of file descriptors.
   * @param attempt counts from 1. A request is retried only after a failure of the observer, so each earlier attempt was one.
   */
  record(outcome: Outcome, attempt: number): void {
    this.#observerFailures += attempt - 1;
    if (outcome.kind !== 'unanswered') return;
    if (outcome.class === 'observer') this.#observerFailures++;
    if (isLostConnection(outcome.class)) this.#lostConnections++;
  }

  /** Returns the time since `fromMs` without the time in which this process waited for a CPU, which is not the cluster's fault. */
  unstarvedMsSince(fromMs: number): number {
    const { slice } = this.#readCurrentSlice();
    return slice.toMs - fromMs - cpuWaitWithin([...this.#slices, slice], fromMs, slice.toMs);
  }

  /**
   * Decides whether this process was starved during the last `durationMs`. A time-out that expires then says nothing about the cluster.
   * @example In the last 10 s, the process waited 9 s for a CPU. That is at least 80% (`STARVED_WAITING_SHARE`), so the result is true.
   */
  wasStarvedFor(durationMs: number): boolean {
    const maxUnstarvedMs = (1 - STARVED_WAITING_SHARE) * durationMs;
    return this.unstarvedMsSince(this.now() - durationMs) <= maxUnstarvedMs;
  }

  #readCurrentSlice(): { readonly times: SystemTimes; readonly slice: Slice } {
    const times = systemTimes();
    const toMs = this.now();
    const cpuWaitMs = times.cpuWaitMs === undefined ? undefined : times.cpuWaitMs - (this.#sliceStartTimes.cpuWaitMs ?? 0);
    const loopDelayMs = Math.max(toDelayMs(this.#sliceDelay.max), this.#firstDelayMs);
    return { times, slice: { fromMs: this.#sliceStartMs, toMs, loopDelayMs, cpuWaitMs } };
  }

  #closeSlice(): void {
    const { times, slice } = this.#readCurrentSlice();
    this.#slices.push(slice);
    this.#sliceDelay.reset();
    clearTimeout(this.#firstTick);
    this.#firstDelayMs = 0;
    this.#sliceStartTimes = times;
    this.#sliceStartMs = slice.toMs;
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

  /** Summarises the load on the observer. The shares and the starved periods cover the slices that have been closed. */
  health(): ObserverHealth {
    const [load] = loadavg();
    const { user, system } = process.cpuUsage(this.#startCpuUsage);
    // The start of the current slice is the end of the last closed one.
    const { cpuWaitMs, ticks } = this.#sliceStartTimes;
    const start = this.#startTimes;
    // Windows always reports a load average of 0.
    const hasLoad = load !== undefined && load !== 0;
    const hasWaitTimes = cpuWaitMs !== undefined && start.cpuWaitMs !== undefined;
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
      ...(hasWaitTimes ? { waitingShare: roundedShare(cpuWaitMs - start.cpuWaitMs, this.#sliceStartMs - this.#startedMs) } : {}),
      // Stolen ticks are CPU time that the hypervisor gave to other virtual machines.
      ...(hasTicks ? { stolenShare: roundedShare(ticks.stolen - start.ticks.stolen, ticks.all - start.ticks.all) } : {}),
      ownFailures: this.#observerFailures,
      lostConnections: this.#lostConnections,
      starved: starvedSpans(this.#slices),
    };
  }
}
