import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import hooks from 'node:perf_hooks';
import { at, freeze, now } from '../clock.js';
import type { Random } from '../world/draw.js';

const MEAN_GAP_MS = 10_000;

let freezes: number[] = [];

/** Freezes the process of the gate now and then. The cluster goes on meanwhile. */
export function startMachine(freezeMs: number, random: Random): void {
  freezes = [];
  const schedule = (): void =>
    at(now() + 2 * MEAN_GAP_MS * random(), () => {
      freezes.push(freezeMs);
      freeze(freezeMs);
      schedule();
    });
  if (freezeMs > 0) schedule();
}

export const systemTimes = () => ({ cpuWaitMs: freezes.reduce((sum, ms) => sum + ms, 0) });

export class EventLoopStalls {
  #known = freezes.length;

  get longestMs(): number {
    return Math.max(0, ...freezes.slice(this.#known));
  }

  takeLongestMs(): number {
    const { longestMs } = this;
    this.#known = freezes.length;
    return longestMs;
  }

  stop(): void {
    this.takeLongestMs();
  }
}

function monitorEventLoopDelay() {
  const stalls = new EventLoopStalls();
  return {
    enable: () => true,
    disable: () => true,
    percentile: () => 0,
    reset: () => stalls.takeLongestMs(),
    get max() {
      return stalls.longestMs * 1e6;
    },
  };
}

Object.assign(hooks, { monitorEventLoopDelay });
Object.assign(os, { loadavg: () => [0.1, 0.1, 0.1], availableParallelism: () => 2 });
syncBuiltinESMExports();
