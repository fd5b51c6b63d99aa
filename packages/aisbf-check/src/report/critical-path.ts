import type { Observation } from '../model/observation.js';

export interface CriticalPathStep {
  readonly observation: Observation;
  /** The time from the end of the previous step to the start of this one. */
  readonly gapMs: number;
}

const endOf = ({ atMs, durationMs }: Observation): number => atMs + durationMs;

function isSentRequest({ question, outcome }: Observation): boolean {
  // These two kinds only group other probes, which are recorded separately.
  const isGroup = question.kind === 'bracket' || question.kind === 'convergence';
  const wasSent = outcome.kind !== 'withheld';
  return !isGroup && wasSent;
}

/**
 * Returns the chain of probes that determines the duration of a run, in time order. It starts from the probe that ended last, and repeatedly steps back
 * to the last probe that ended before the current one was sent. See Kelley and Walker (1959), Critical-Path Planning and Scheduling.
 */
export function criticalPath(observations: readonly Observation[]): readonly CriticalPathStep[] {
  const byEnd = observations.filter(isSentRequest).toSorted((a, b) => endOf(a) - endOf(b));
  const path: CriticalPathStep[] = [];
  let current = byEnd.pop();
  while (current !== undefined) {
    const { atMs } = current;
    // The current probe cannot have waited for a probe that ended after its start.
    let previous = byEnd.pop();
    while (previous !== undefined && endOf(previous) > atMs) previous = byEnd.pop();
    path.push({ observation: current, gapMs: atMs - (previous === undefined ? 0 : endOf(previous)) });
    current = previous;
  }
  return path.toReversed();
}
