import { failureText } from '../../model/failure-text.js';
import { NEVER_SENT } from '../../model/lost-connection.js';
import type { ChatResult } from './chat-result.js';

/** A provider certainly caused these failures. */
const PROVIDER_FAILURES: ReadonlySet<string> = new Set([
  'in-cooldown',
  'all-providers-failed',
  'upstream-failed',
  'upstream-garbled',
  'upstream-rate-limited',
]);

/** A node or a provider may have caused these failures. `garbage` is a response that fits no expected format. */
const AMBIGUOUS_FAILURES: ReadonlySet<string> = new Set(['internal-error', 'gateway-error', 'garbage']);

/** Each node gets the chat in turn. If this many fail and none completes it, the providers are suspected, which all nodes share. */
const MAX_AMBIGUOUS_FAILURES = 2;

interface RouteState {
  readonly hasCompletedChat: boolean;
  readonly ambiguousFailures: number;
  /** Set once the route gets no more chats. It continues the sentence "the members of ROUTE are unknown, and ...". */
  readonly stopReason?: string;
}

const UNTRIED_ROUTE: RouteState = { hasCompletedChat: false, ambiguousFailures: 0 };

/**
 * Protects the providers behind a route (its members) when the run cannot find out which they are. After repeated failures, AISBF disables
 * a provider on all nodes. So one failure of a provider stops the route's chats on every node. If only a node fails, the next node is
 * tried.
 */
export class UnknownProviderGuard {
  readonly #routes = new Map<string, RouteState>();

  record(route: string, result: ChatResult): void {
    const state = this.#routes.get(route) ?? UNTRIED_ROUTE;
    if (state.stopReason === undefined) this.#routes.set(route, stateAfter(state, result));
  }

  hasCompleted(route: string): boolean {
    return this.#routes.get(route)?.hasCompletedChat === true;
  }

  stop(route: string, stopReason: string): void {
    this.#routes.set(route, { ...UNTRIED_ROUTE, stopReason });
  }

  /** Returns why the route gets no more chats, or undefined if it still does. */
  forbids(route: string): string | undefined {
    const stopReason = this.#routes.get(route)?.stopReason;
    return stopReason === undefined ? undefined : `the members of ${route} are unknown, and ${stopReason}`;
  }
}

/**
 * Decides whether the result of a chat stops its route.
 * @example One `upstream-failed` stops it, and a refused connection never does. One `internal-error` does not, but a time-out after that
 * does, unless the route has completed a chat.
 */
function stateAfter(state: RouteState, result: ChatResult): RouteState {
  if (result.kind === 'unanswered') {
    if (NEVER_SENT.has(result.class)) return state;
    return stateAfterAmbiguousFailure(state, `no response (${failureText(result.class)})`);
  }
  if (result.code === 'completed') {
    // `failedOver` means that one member failed, and another completed the chat.
    if (result.failedOver === true) return { ...state, stopReason: 'an earlier response says that one of them failed' };
    return { ...state, hasCompletedChat: true };
  }
  const failure = `${failureText(result.code)}, HTTP ${result.status}`;
  if (PROVIDER_FAILURES.has(result.code)) return { ...state, stopReason: `one of them already failed: ${failure}` };
  if (AMBIGUOUS_FAILURES.has(result.code)) return stateAfterAmbiguousFailure(state, failure);
  // Any other response, such as the rejection of a token, does not count against the providers.
  return state;
}

function stateAfterAmbiguousFailure(state: RouteState, failure: string): RouteState {
  const updated = { ...state, ambiguousFailures: state.ambiguousFailures + 1 };
  const isProviderSuspected = !updated.hasCompletedChat && updated.ambiguousFailures >= MAX_AMBIGUOUS_FAILURES;
  if (!isProviderSuspected) return updated;
  const stopReason = `${MAX_AMBIGUOUS_FAILURES} nodes failed the same way, which a provider may have caused: ${failure}`;
  return { ...updated, stopReason };
}
