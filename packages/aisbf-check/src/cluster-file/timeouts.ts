import { memoizePerObject } from '../model/once.js';
import type { Limits, Route, TimeoutKey } from './cluster.js';

// Decides the time-outs of requests. Chats (completion requests) take longer than other requests, so they have rules of their own.
// A time-out is "declared" if the user set it in the cluster file. A route is a model that the cluster file lists for testing.

export const DEFAULT_TIMEOUTS_MS: Readonly<Record<TimeoutKey, number>> = {
  // AISBF reports a database time-out after 10 s. The extra second lets that error response arrive before the request is aborted.
  headersTimeoutMs: 11_000,
  bodyTimeoutMs: 15_000,
  requestTimeoutMs: 20_000,
};

export const TIMEOUT_KEYS: readonly TimeoutKey[] = ['headersTimeoutMs', 'bodyTimeoutMs', 'requestTimeoutMs'];

export const DEFAULT_CHAT_TIMEOUT_MS = 60_000;

/** The time-out of a chat exceeds `maxLatencyMs` by this margin, so that the latency of a late response can still be measured. */
export const LATENCY_MARGIN_MS = 5_000;

export interface Timeout {
  readonly ms: number;
  /** The setting in the cluster file that changes this time-out, such as `limits.bodyTimeoutMs`. */
  readonly key: string;
}

export type Timeouts = Readonly<Record<TimeoutKey, Timeout>>;

const buildTimeouts = (timeoutFor: (key: TimeoutKey) => Timeout): Timeouts => ({
  headersTimeoutMs: timeoutFor('headersTimeoutMs'),
  bodyTimeoutMs: timeoutFor('bodyTimeoutMs'),
  requestTimeoutMs: timeoutFor('requestTimeoutMs'),
});

const longer = (first: Timeout, second: Timeout): Timeout => (second.ms > first.ms ? second : first);

/** Returns the time-outs of every request that is not a chat. `memoizePerObject` caches the result for each `limits` object. */
export const nonChatTimeouts = memoizePerObject(
  (limits: Limits): Timeouts => buildTimeouts((key) => ({ ms: limits[key], key: `limits.${key}` })),
);

/** Returns the time-outs of a step in a user-defined test (spec) that sets its own `timeoutMs`. */
export const specTimeouts = (ms: number): Timeouts => buildTimeouts(() => ({ ms, key: 'timeoutMs of the spec' }));

/** Whether the user set this time-out. A program may also change a limit after loading the file, so any non-default value counts too. */
function isDeclared(limits: Limits, key: TimeoutKey): boolean {
  // If `declaredTimeouts` is absent, every time-out counts as declared.
  const isListed = limits.declaredTimeouts?.includes(key) ?? true;
  return isListed || limits[key] !== DEFAULT_TIMEOUTS_MS[key];
}

/**
 * Returns one of the time-outs for a route's chats. The first rule that applies wins:
 * 1. If the route has `maxLatencyMs` and `limits.declaredTimeouts` is present, the time-out is at least `maxLatencyMs` plus a margin.
 * 2. If the route has its own `timeoutMs`, that value applies.
 * 3. If the user declared this time-out under `limits`, that value applies.
 * 4. Otherwise the default for chats applies, or the longest declared time-out if that is longer.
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
  const declaredLimits = TIMEOUT_KEYS.filter((other) => isDeclared(limits, other)).map((other) => nonChatTimeouts(limits)[other]);
  return declaredLimits.reduce(longer, { ms: DEFAULT_CHAT_TIMEOUT_MS, key: routeKey });
}

/** Returns the time-outs of a chat on which all given routes depend. The longest time-out of any route applies. */
export function chatTimeouts(limits: Limits, routes: readonly Route[]): Timeouts {
  if (routes.length === 0) return buildTimeouts((key) => routeTimeout(limits, key, undefined));
  return buildTimeouts((key) => routes.map((route) => routeTimeout(limits, key, route)).reduce(longer));
}

/** Whether the user set a time-out for this route's chats. If so, a chat that exceeds the time-out must not pass. */
export const hasChosenTimeout = ({ declaredTimeouts = [] }: Limits, { timeoutMs }: Route): boolean =>
  timeoutMs !== undefined || declaredTimeouts.length > 0;
