import { memoizePerObject } from '../model/once.js';
import type { Limits, Route, TimeoutKey } from './cluster.js';

// Chats take longer than other requests, so their time-outs have rules of their own.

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

export const nonChatTimeouts = memoizePerObject(
  (limits: Limits): Timeouts => buildTimeouts((key) => ({ ms: limits[key], key: `limits.${key}` })),
);

export const SPEC_KEY = 'timeoutMs of the spec';

export const specTimeouts = (ms: number): Timeouts => buildTimeouts(() => ({ ms, key: SPEC_KEY }));

/** A program may also change a limit after loading the file, so any non-default value counts too. */
export function isDeclared(limits: Limits, key: TimeoutKey): boolean {
  // If `declaredTimeouts` is absent, every time-out counts as declared.
  const isListed = limits.declaredTimeouts?.includes(key) ?? true;
  return isListed || limits[key] !== DEFAULT_TIMEOUTS_MS[key];
}

function routeTimeout(limits: Limits, key: TimeoutKey, route: Route | undefined): Timeout {
  const fromLimits = nonChatTimeouts(limits)[key];
  const maxLatencyMs = route?.expect.maxLatencyMs;
  const routeKey = route === undefined || route.isFromSpecs ? SPEC_KEY : 'routes[].timeoutMs';
  const fromRoute = route?.timeoutMs === undefined ? undefined : { ms: route.timeoutMs, key: routeKey };
  if (maxLatencyMs !== undefined && limits.declaredTimeouts !== undefined)
    return longer(fromRoute ?? fromLimits, { ms: maxLatencyMs + LATENCY_MARGIN_MS, key: 'routes[].expect.maxLatencyMs' });
  if (fromRoute !== undefined) return fromRoute;
  if (isDeclared(limits, key)) return fromLimits;
  const declaredLimits = TIMEOUT_KEYS.filter((other) => isDeclared(limits, other)).map((other) => nonChatTimeouts(limits)[other]);
  return declaredLimits.reduce(longer, { ms: DEFAULT_CHAT_TIMEOUT_MS, key: routeKey });
}

export function chatTimeouts(limits: Limits, routes: readonly Route[]): Timeouts {
  if (routes.length === 0) return buildTimeouts((key) => routeTimeout(limits, key, undefined));
  return buildTimeouts((key) => routes.map((route) => routeTimeout(limits, key, route)).reduce(longer));
}

/** Whether the user set a time-out for this route's chats. If so, a chat that exceeds the time-out must not pass. */
export const hasChosenTimeout = ({ declaredTimeouts = [] }: Limits, { timeoutMs }: Route): boolean =>
  timeoutMs !== undefined || declaredTimeouts.length > 0;
