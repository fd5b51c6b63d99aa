import { exchangeOf, hasResponse } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { judgeJson } from '../../../engine/judge-json.js';
import { afterAll, type Judging, type Responses } from '../../../engine/judging.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { destinationName } from '../../../model/key.js';
import type { Observation } from '../../../model/observation.js';
import { isSlow } from '../../../patterns/slow-thresholds.js';
import { type Bounds, boundsFrom } from './bounds.js';
import { type Clock, clockRequest, clocksOf, delayedClockRequests, immediateClockRequests } from './clocks.js';

export interface ClockReadings {
  readonly clock: Clock;
  /** The readings whose requests were actually sent. */
  readonly readings: readonly Observation[];
  /** The clock's offset from the local one. It is undefined if no reading has a time or if the readings contradict each other. */
  readonly bounds: Bounds | undefined;
}

export interface AllClockReadings {
  readonly all: readonly ClockReadings[];
  /**
   * How far the wall clock of this machine was adjusted during the readings, in milliseconds. An adjustment also moves the clock of any
   * server on this machine. That server then seems to differ from the servers that were read before the adjustment.
   */
  readonly localClockAdjustmentMs: number;
}

/** False for an HTTP response other than the node's own JSON page. Such a response comes from a proxy, and its Date header shows the proxy's clock. */
function isFromTargetClock(ctx: CheckContext, observation: Observation): boolean {
  const { question } = observation;
  if (question.kind !== 'http') return true;
  const exchange = exchangeOf(question, observation);
  return !hasResponse(exchange) || judgeJson(question, exchange, ctx.contract.endpoints.root.schema).kind === 'json';
}

/** A busy node may be slow in each of its readings. Any other `GET /` of the run tells its time too. */
function quickerReadingOf(ctx: CheckContext, clock: Clock, own: readonly Observation[], responses: Responses): readonly Observation[] {
  const isQuick = ({ outcome, durationMs }: Observation): boolean =>
    outcome.kind === 'answered' && !isSlow(durationMs, 'responseOnBusyMachine');
  if (clock.kind !== 'node' || own.some(isQuick)) return [];
  const isRoot = ({ question }: Observation): boolean =>
    question.kind === 'http' && question.path === ctx.contract.endpoints.root.path && destinationName(question.to) === clock.name;
  return [...responses.all()].filter((observation) => isRoot(observation) && isQuick(observation)).slice(0, 1);
}

function localClockAdjustmentMs(readings: readonly Observation[]): number {
  // `at` is wall-clock time, and `atMs` monotonic time since the run began. Their difference changes only if the wall clock is adjusted.
  const starts = readings.map(({ at, atMs }) => Date.parse(at) - atMs).filter((start) => Number.isFinite(start));
  return starts.length === 0 ? 0 : Math.max(...starts) - Math.min(...starts);
}

/** Waits until all test cases are idle. `_turn` is the cache key, so each turn of the callers' loop is computed once. */
export const collectClockReadings = sharedAcrossCases(String, function* (ctx, _turn: number): Judging<AllClockReadings> {
  const responses = yield* afterAll();
  const all = clocksOf(ctx).map((clock): ClockReadings => {
    const requests = [clockRequest(ctx, clock, 0), ...immediateClockRequests(ctx, clock), ...delayedClockRequests(ctx, clock)];
    const observations = requests.flatMap(({ key }) => responses.get(key) ?? []);
    const own = observations.filter(({ outcome }) => outcome.kind !== 'withheld');
    const readings = [...own, ...quickerReadingOf(ctx, clock, own, responses)];
    return { clock, readings, bounds: boundsFrom(readings.filter((reading) => isFromTargetClock(ctx, reading))) };
  });
  return { all, localClockAdjustmentMs: localClockAdjustmentMs(all.flatMap(({ readings }) => readings)) };
});
