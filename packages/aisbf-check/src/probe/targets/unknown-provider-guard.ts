import { failureText } from '../../model/failure-text.js';
import { type ChatResult, NEVER_SENT } from './chat-result.js';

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

/** After this many ambiguous failures without any completed chat, a provider is blamed. The failing nodes have the providers in common. */
const MAX_AMBIGUOUS_FAILURES = 2;

interface RouteState {
  readonly hasCompletedChat: boolean;
  readonly ambiguousFailures: number;
  readonly stopReason?: string;
}

const UNTRIED_ROUTE: RouteState = { hasCompletedChat: false, ambiguousFailures: 0 };

/**
 * Protects the providers behind a route when it is unknown which providers the route uses. Repeated failures may disable a provider on all
 * nodes. So one provider failure stops the route's chats on every node. If only a node fails, the next node is still tried.
 */
export class UnknownProviderGuard {
  readonly #routes = new Map<string, RouteState>();

  record(route: string, result: ChatResult): void {
    const state = this.#routes.get(route) ?? UNTRIED_ROUTE;
    if (state.stopReason === undefined) this.#routes.set(route, withResult(state, result));
  }

  stop(route: string, stopReason: string): void {
    this.#routes.set(route, { ...UNTRIED_ROUTE, stopReason });
  }

  forbids(route: string): string | undefined {
    const stopReason = this.#routes.get(route)?.stopReason;
    return stopReason === undefined ? undefined : `the members of ${route} are unknown, and ${stopReason}`;
  }
}

/** In the reasons, "them" refers to the route's providers. */
function withResult(state: RouteState, result: ChatResult): RouteState {
  if (result.kind === 'unanswered')
    return NEVER_SENT.has(result.class) ? state : withAmbiguousFailure(state, `no response (${failureText(result.class)})`);
  if (result.code === 'completed') {
    return result.failedOver === true
      ? { ...state, stopReason: 'an earlier response says that one of them failed' }
      : { ...state, hasCompletedChat: true };
  }
  if (PROVIDER_FAILURES.has(result.code))
    return { ...state, stopReason: `one of them already failed: ${failureText(result.code)}, HTTP ${result.status}` };
  return AMBIGUOUS_FAILURES.has(result.code) ? withAmbiguousFailure(state, `${failureText(result.code)}, HTTP ${result.status}`) : state;
}

function withAmbiguousFailure(state: RouteState, failure: string): RouteState {
  const updated = { ...state, ambiguousFailures: state.ambiguousFailures + 1 };
  if (updated.hasCompletedChat || updated.ambiguousFailures < MAX_AMBIGUOUS_FAILURES) return updated;
  const stopReason = `${MAX_AMBIGUOUS_FAILURES} nodes failed the same way, which a provider may have caused: ${failure}`;
  return { ...updated, stopReason };
}
