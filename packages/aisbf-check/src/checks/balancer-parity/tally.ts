import type { ProbeResult } from '../../model/test-result.js';
import { notEvaluated, worst } from '../core/results.js';
import type { RootTraffic } from '../scenarios/root-traffic.js';

/** Counts the occurrences of each value. */
export function tally(values: readonly string[]): Readonly<Record<string, number>> {
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return Object.fromEntries(counts);
}

/** Returns the result that explains why no request through the balancer has a usable outcome. */
export const noTrafficResult = ({ sent }: RootTraffic): ProbeResult =>
  worst(sent.flatMap(({ verdict }) => verdict ?? [])) ??
  notEvaluated('withheld', 'the balancer was not probed', [], { because: 'not-asked' });
