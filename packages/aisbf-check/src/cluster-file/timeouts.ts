import { memoizePerObject } from '../model/once.js';
import type { Limits, Route, TimeoutKey } from './cluster.js';

// Decides the time-outs of requests. Chats (completion requests) take longer than other requests, so they have rules of their own.
// A time-out is "declared" if the user set it in the cluster file. A route is a model that the cluster file lists for testing.

export const DEFAULT_TIMEOUTS_MS: Readonly<Record<TimeoutKey, number>> = {
  // AISBF reports a database time-out after 10 s. With a limit of 10 s, that response would be missed half of the time.
  headersTimeoutMs: 11_000,
  bodyTimeoutMs: 15_000,
  requestTimeoutMs: 20_000,
};

export const TIMEOUT_KEYS: readonly TimeoutKey[] = ['headersTimeoutMs', 'bodyTimeoutMs', 'requestTimeoutMs'];

export const DEFAULT_CHAT_TIMEOUT_MS = 60_000;

/** A chat is awaited this much longer than `maxLatencyMs`, so that a late response is measured instead of lost. */
export const LATENCY_MARGIN_MS = 5_000;

export interface Timeout {
  readonly ms: number;
  /** The key of the cluster file that changes this time-out. */
  readonly key: string;
}

export type Timeouts = Readonly<Record<TimeoutKey, Timeout>>;

const buildTimeouts = (timeoutOf: (key: TimeoutKey) => Timeout): Timeouts => ({
  headersTimeoutMs: timeoutOf('headersTimeoutMs'),
  bodyTimeoutMs: timeoutOf('bodyTimeoutMs'),
  requestTimeoutMs: timeoutOf('requestTimeoutMs'),
});

const longer = (first: Timeout, second: Timeout): Timeout => (second.ms > first.ms ? second : first);

/** Returns the time-outs of every request that is not a chat. `memoizePerObject` caches the result for each `limits` object. */
export const nonChatTimeouts = memoizePerObject(
  (limits: Limits): Timeouts => buildTimeouts((key) => ({ ms: limits[key], key: `limits.${key}` })),
);

/** Returns the time-outs of a step in a user-defined test (spec) that sets its own `timeoutMs`. */
export const specTimeouts = (ms: number): Timeouts => buildTimeouts(() => ({ ms, key: 'timeoutMs of the spec' }));

/** A library user may change a limit after loading the cluster, so any value other than the default counts as declared too. */
const isDeclared = (limits: Limits, key: TimeoutKey): boolean =>
  (limits.declaredTimeouts?.includes(key) ?? true) || limits[key] !== DEFAULT_TIMEOUTS_MS[key];

/**
 * Returns one of the time-outs for a route's chats. The first rule that applies wins:
 * 1. A route with `maxLatencyMs` waits at least that long, plus a margin. This needs `limits.declaredTimeouts` to be known.
 * 2. The route's own `timeoutMs`.
 * 3. The declared value of this limit.
 * 4. The default for chats.
 */
function routeTimeout(limits: Limits, key: TimeoutKey, route: Route | undefined): Timeout {
  const fromLimits = nonChatTimeouts(limits)[key];
  const maxLatencyMs = route?.expect.maxLatencyMs;
  const routeKey = 'routes[].timeoutMs';
  const fromRoute = route?.timeoutMs === undefined ? undefined : { ms: route.timeoutMs, key: routeKey };
  if (maxLatencyMs !== undefined && limits.declaredTimeouts !== undefined)
    return longer(fromRoute ?? fromLimits, { ms: maxLatencyMs + LATENCY_MARGIN_MS, key: 'routes[].expect.maxLatencyMs' });
  if (fromRoute !== undefined) return fromRoute;
  if (isDeclared(limits, key)) return fromLimits;
  // A default must not end a chat sooner than a longer limit that the file sets.
  const declaredLimits = TIMEOUT_KEYS.filter((other) => isDeclared(limits, other)).map((other) => nonChatTimeouts(limits)[other]);
  return declaredLimits.reduce(longer, { ms: DEFAULT_CHAT_TIMEOUT_MS, key: routeKey });
}

/** Returns the time-outs of a chat that these routes depend on. The longest time-out of any route applies. */
export function chatTimeouts(limits: Limits, routes: readonly Route[]): Timeouts {
  if (routes.length === 0) return buildTimeouts((key) => routeTimeout(limits, key, undefined));
  return buildTimeouts((key) => routes.map((route) => routeTimeout(limits, key, route)).reduce(longer));
}

/** True if the user chose the time-out of this route's chats, so a chat that takes longer must not pass. */
export const hasChosenTimeout = ({ declaredTimeouts = [] }: Limits, { timeoutMs }: Route): boolean =>
  timeoutMs !== undefined || declaredTimeouts.length > 0;
