import { sumBy } from 'es-toolkit';
import type { RunRecord } from '../record/events.js';
import { type CriticalPathStep, criticalPath } from './critical-path.js';

/** A breakdown of a run's duration, in milliseconds. */
export interface Timing {
  readonly durationMs: number;
  /** The duration of the longest chain of probes that had to wait for each other, including their declared pauses. The run cannot be shorter. */
  readonly criticalPathMs: number;
  /** The part of the critical path that was spent on probes that got no response. */
  readonly unansweredMs: number;
  /** The part of the critical path that was spent in pauses that probes declare. */
  readonly pausesMs: number;
  /** The time spent on this machine between the probes of the critical path. */
  readonly betweenMs: number;
}

/** Returns how much of the gap before a probe was its declared pause. */
const pauseOf = ({ observation: { question }, gapMs }: CriticalPathStep): number =>
  Math.min(gapMs, question.kind === 'http' ? (question.pauseMs ?? 0) : 0);

/** Computes the timing of a run, and the critical path that it is based on. */
export function timingOf({ observations, ended }: RunRecord): Timing & { readonly path: readonly CriticalPathStep[] } {
  const path = criticalPath(observations);
  const last = path.at(-1)?.observation;
  const durationMs = ended?.durationMs ?? (last === undefined ? 0 : last.atMs + last.durationMs);
  const unanswered = path.filter(({ observation: { outcome } }) => outcome.kind === 'unanswered');
  const pausesMs = sumBy(path, pauseOf);
  const criticalPathMs = sumBy(path, ({ observation }) => observation.durationMs) + pausesMs;
  const unansweredMs = sumBy(unanswered, ({ observation }) => observation.durationMs);
  return { durationMs, criticalPathMs, unansweredMs, pausesMs, betweenMs: Math.max(0, durationMs - criticalPathMs), path };
}
