import { isMeanwhile, lengthOf, type Span } from './moments.js';

/** More than a network explains: a server in the same region responds within a few milliseconds, one across an ocean within 150. */
export const SLOW_MS = 200;

/** Fewer responses may all come from one pause. */
export const FEWEST_SLOW = 6;

export interface Slowness<T extends Span> {
  /** Enough of them that no single pause of this machine delayed all. */
  readonly quickest: readonly T[];
  readonly of: number;
  /** What the quickest response took: here, and of the others in the same seconds. */
  readonly ms: number;
  readonly othersMs: number;
}

export interface SlownessLimits {
  readonly fewest?: number;
  readonly slowMs?: number;
  /** A busy machine is slow with all components alike. */
  readonly timesOthers?: number;
}

export const isMuchLater = (ms: number, othersMs: number, { slowMs = SLOW_MS, timesOthers = 5 }: SlownessLimits = {}): boolean =>
  ms >= slowMs && ms >= timesOthers * othersMs;

const quickestFirst = <T extends Span>(spans: readonly T[]): readonly T[] => spans.toSorted((a, b) => lengthOf(a) - lengthOf(b));

/** Not one response came in time, while others came many times as fast in the same seconds: this machine may be busy at first and calm later. */
export function slownessOf<T extends Span>(
  own: readonly T[],
  others: readonly Span[],
  limits: SlownessLimits = {},
): Slowness<T> | undefined {
  const { fewest = FEWEST_SLOW } = limits;
  const quickest = quickestFirst(own).slice(0, fewest);
  const ms = Math.round(Math.min(...quickest.map(lengthOf)));
  if (own.length < fewest || !isMuchLater(ms, 0, limits)) return undefined;
  const control = quickestFirst(others).find((other) => own.some((one) => isMeanwhile(one, other)));
  const othersMs = control === undefined ? ms : Math.round(lengthOf(control));
  return isMuchLater(ms, othersMs, limits) ? { quickest, of: own.length, ms, othersMs } : undefined;
}
