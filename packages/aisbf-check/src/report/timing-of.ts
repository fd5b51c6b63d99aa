import { sumBy } from 'es-toolkit';
import type { RunRecord } from '../record/events.js';
import { type CriticalPathStep, criticalPath } from './critical-path.js';

/** A breakdown of a run's duration, in milliseconds. */
export interface Timing {
  readonly durationMs: number;
  /** The duration of the critical path: the longest chain of probes that had to wait for each other. It includes `pausesMs`. */
  readonly criticalPathMs: number;
  /** The part of the critical path that was spent on probes that got no response. */
  readonly unansweredMs: number;
  /** The part of the critical path that was spent in deliberate pauses before probes. */
  readonly pausesMs: number;
  /** The time spent on this machine between the probes of the critical path. */
  readonly betweenMs: number;
}

function pauseOf({ observation: { question }, gapMs }: CriticalPathStep): number {
  const requiredPauseMs = question.kind === 'http' ? question.pauseMs : undefined;
  return Math.min(gapMs, requiredPauseMs ?? 0);
}

export function timingOf({ observations, ended }: RunRecord): Timing & { readonly path: readonly CriticalPathStep[] } {
  const path = criticalPath(observations);
  const last = path.at(-1)?.observation;
  const lastProbeEndMs = last === undefined ? 0 : last.atMs + last.durationMs;
  const durationMs = ended?.durationMs ?? lastProbeEndMs;
  const unanswered = path.filter(({ observation: { outcome } }) => outcome.kind === 'unanswered');
  const pausesMs = sumBy(path, pauseOf);
  const criticalPathMs = sumBy(path, ({ observation }) => observation.durationMs) + pausesMs;
  const unansweredMs = sumBy(unanswered, ({ observation }) => observation.durationMs);
  return { durationMs, criticalPathMs, unansweredMs, pausesMs, betweenMs: Math.max(0, durationMs - criticalPathMs), path };
}
