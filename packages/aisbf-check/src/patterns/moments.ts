/** A stretch of time, in milliseconds since the run began. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Counts the separate moments that these spans cover: the most spans of which no two overlap. Overlapping waits share one cause. */
export function momentsOf(spans: readonly Span[]): number {
  let [count, untilMs] = [0, Number.NEGATIVE_INFINITY];
  for (const { fromMs, toMs } of spans.toSorted((a, b) => a.toMs - b.toMs)) {
    if (fromMs < untilMs) continue;
    count += 1;
    untilMs = toMs;
  }
  return count;
}

export const lengthOf = ({ fromMs, toMs }: Span): number => toMs - fromMs;

/** Requests that are sent concurrently start within this time of each other. */
const SAME_MOMENT_MS = 250;

/** Whether `other` overlaps `span`, or ended just before it. */
export const isMeanwhile = (span: Span, other: Span): boolean => other.fromMs <= span.toMs && other.toMs >= span.fromMs - SAME_MOMENT_MS;
