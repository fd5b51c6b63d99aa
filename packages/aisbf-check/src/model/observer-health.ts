/**
 * Measures how overloaded the observer, the machine that sent the probes, was during a run. A value is absent if the operating system does
 * not report it.
 */
export interface ObserverHealth {
  /** The event loop delay of this process. */
  readonly loopDelayMs: { readonly p50: number; readonly p99: number; readonly max: number };
  readonly cores: number;
  /** The CPU time of this process. Records of earlier versions lack it. */
  readonly cpuMs?: number;
  /** The 1-minute load average at the end of the run. */
  readonly load?: number;
  /** The share of the run in which this process was runnable but waited for a CPU. */
  readonly waitingShare?: number;
  /** The share of CPU time that the hypervisor gave to other machines (steal time). */
  readonly stolenShare?: number;
  /** Attempts that failed on this machine: no descriptors, ports or memory left, or a name lookup that failed for a moment. */
  readonly ownFailures: number;
  /** Connections that were reset, closed early or timed out. */
  readonly lostConnections: number;
  /** The periods in which this process was too slow for reliable timings, as start and end in milliseconds since the run began. */
  readonly starved: readonly (readonly [fromMs: number, toMs: number])[];
}

/** An event loop delay of this length makes a prompt response look late, and an open connection look lost. `starved` holds no shorter pause. */
export const STARVED_LOOP_DELAY_MS = 500;
