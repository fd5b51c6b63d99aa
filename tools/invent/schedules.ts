import { memoize } from 'es-toolkit';
import { seededRandom } from '../../packages/lab/src/topology/seeded-random.js';
import { type Failure, isOfProvider, type Pattern } from './failure.js';

/** A request in the scope of an injected failure, as the fault-injecting proxy sees it. */
export interface Arrival {
  /** The number of the request, counted from 1. */
  readonly nth: number;
  /** The time since the first request. */
  readonly atMs: number;
  /** The time since the previous request. */
  readonly idleMs: number;
  readonly connection: object;
  readonly othersUnderWay: number;
  readonly bytes: number;
}

/** Returns true if a request fails, false if it passes, or a delay in milliseconds. */
export type Schedule = (arrival: Arrival) => boolean | number;

/** Interpolates between the mildest and the worst value by the failure's strength (0 to 1). */
const between = ({ strength }: Failure, mildest: number, worst: number): number => mildest + strength * (worst - mildest);

export const connectDelayMs = (failure: Failure): number => (failure.pattern === 'slow-to-connect' ? between(failure, 500, 1500) : 0);
export const idleLimitMs = (failure: Failure): number => between(failure, 3000, 700);
export const sizeLimit = (failure: Failure): number => Math.round(2 ** between(failure, 18, 11));

function byChance(failure: Failure): () => boolean {
  const random = seededRandom(failure.seed);
  return () => random() < between(failure, 0.1, 0.5);
}

function tokenBucket(failure: Failure): Schedule {
  const [burst, perSecond] = [between(failure, 20, 6), between(failure, 6, 2)];
  let tokens = burst;
  return ({ idleMs }) => {
    tokens = Math.min(burst, tokens + (idleMs / 1000) * perSecond);
    if (tokens < 1) return true;
    tokens -= 1;
    return false;
  };
}

/** Returns the remaining time of the current outage, or 0. The first outage begins after 0.5 s, and it recurs every 3 s. */
const remainingOutageMs = (atMs: number, outageMs: number): number => (atMs < 500 ? 0 : Math.max(0, outageMs - ((atMs - 500) % 3000)));

/** Estimates half of the number of requests that a run sends to the failure's site. */
function halfARun({ site }: Failure): number {
  const whole = isOfProvider(site) ? 9 : site.includes('balancer') ? 45 : 90;
  return site.includes('-') ? whole / 3 : whole;
}

/** Builds the schedule for each pattern of failure. */
export const SCHEDULES: Readonly<Record<Pattern, (failure: Failure) => Schedule>> = {
  always: () => () => true,
  'by-kind': () => () => true,
  some: byChance,
  'by-worker'(failure) {
    const fails = byChance(failure);
    const isBroken = memoize((_connection: object) => fails());
    return ({ connection }) => isBroken(connection);
  },
  'every-nth': (failure) => (request) => request.nth % Math.round(between(failure, 6, 2)) === 0,
  outages: (failure) => (request) => remainingOutageMs(request.atMs, between(failure, 800, 1600)) > 0,
  stopped: (failure) => (request) => request.nth > halfARun(failure) * between(failure, 1, 0.4),
  'by-size': (failure) => (request) => request.bytes > sizeLimit(failure),
  'by-load': (failure) => (request) => request.othersUnderWay >= Math.round(between(failure, 3, 1)),
  'by-rate': tokenBucket,
  'after-idling': (failure) => (request) => request.idleMs > idleLimitMs(failure),
  // A provider counts as slow only if it exceeds the latency limit of its routes.
  slow: (failure) => () => (isOfProvider(failure.site) ? between(failure, 4500, 6000) : between(failure, 300, 900)),
  'slow-to-connect': () => () => false,
  pauses: (failure) => (request) => remainingOutageMs(request.atMs, between(failure, 900, 1800)),
};
