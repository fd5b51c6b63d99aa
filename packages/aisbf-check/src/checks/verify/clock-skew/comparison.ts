import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { type Bounds, type Skew, seemToDifferByMoreThan, skewOf, surelyAgreeWithin } from './bounds.js';
import { type Clock, delayedClockRequests, immediateClockRequests } from './clocks.js';
import { type AllClockReadings, type ClockReadings, collectClockReadings } from './times.js';

export interface Comparison {
  readonly name: string;
  readonly skew: Skew;
}

export interface ClockComparison {
  readonly measured: ClockReadings | undefined;
  /** The skew of the tested clock relative to every other clock that reported a time. */
  readonly otherClocks: readonly Comparison[];
  /** How far the clock of this machine was adjusted during the readings. */
  readonly localClockAdjustmentMs: number;
}

const isSame = (clock: Clock, other: Clock): boolean => clock.kind === other.kind && clock.name === other.name;

const compareWithOtherClocks = ({ all }: AllClockReadings, clock: Clock, bounds: Bounds): readonly Comparison[] =>
  all.flatMap((other) =>
    other.bounds === undefined || isSame(clock, other.clock) ? [] : [{ name: other.clock.name, skew: skewOf(bounds, other.bounds) }],
  );

/** True if the bounds of the skew are too wide to say whether it exceeds `max` milliseconds, so that another reading helps. */
const isUndecided = ({ skew }: Comparison, max: number): boolean => !seemToDifferByMoreThan(skew, max) && !surelyAgreeWithin(skew, max);

/** True if the clock seems to be behind, but a stale timestamp could explain that. */
const mayBeStale = ({ skew }: Comparison, max: number): boolean => skew.high < -max && skew.sureHigh >= -max;

const countReadings = ({ all }: AllClockReadings): number => all.reduce((sum, { readings }) => sum + readings.length, 0);

/** Reads the clock again as long as a new reading could change the outcome. */
export function* compareClock(ctx: CheckContext, clock: Clock): Judging<ClockComparison> {
  const max = ctx.cluster.limits.maxClockSkewMs;
  // Both iterators run out after a few requests. A delayed request gives the server time to refresh a stale timestamp.
  const immediateRequests = immediateClockRequests(ctx, clock).values();
  const delayedRequests = delayedClockRequests(ctx, clock).values();
  const nextRequestFor = (otherClocks: readonly Comparison[]) => {
    if (otherClocks.some((other) => mayBeStale(other, max))) return delayedRequests.next().value;
    if (otherClocks.some((other) => isUndecided(other, max))) return immediateRequests.next().value;
    return undefined;
  };
  let previousReadingCount = 0;
  for (let turn = 1; ; turn++) {
    const times = yield* collectClockReadings(ctx, turn);
    const measured = times.all.find((candidate) => isSame(candidate.clock, clock));
    const otherClocks = measured?.bounds === undefined ? [] : compareWithOtherClocks(times, clock, measured.bounds);
    const request = nextRequestFor(otherClocks);
    if (request !== undefined) {
      yield* observe(request);
      continue;
    }
    // Other test cases read their clocks concurrently. So the loop ends only after a turn in which no clock got a new reading.
    const readings = countReadings(times);
    if (readings === previousReadingCount) return { measured, otherClocks, localClockAdjustmentMs: times.localClockAdjustmentMs };
    previousReadingCount = readings;
  }
}
