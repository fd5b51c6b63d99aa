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
export const AMBIGUOUS_FAILURES: ReadonlySet<string> = new Set(['internal-error', 'gateway-error', 'garbage']);

/** Each node gets the chat in turn. If this many fail and none completes it, the providers are suspected, which all nodes share. */
const MAX_AMBIGUOUS_FAILURES = 2;

/**
 * Protects the providers behind a route (its members) when the run cannot find out which they are. After repeated failures, AISBF disables
 * a provider on all nodes. So one failure of a provider stops the route's chats on every node. If only a node fails, the next node is
 * tried.
 */
export class UnknownProviderGuard {
  readonly #completedRoutes = new Set<string>();
  readonly #ambiguousFailures = new Map<string, number>();
  /** Each reason continues the sentence "the members of ROUTE are unknown, and ...". */
  readonly #stopReasons = new Map<string, string>();

  /** Any other result, such as a refused connection or the rejection of a token, does not count against the providers. */
  record(route: string, result: ChatResult): void {
    if (this.#stopReasons.has(route)) return;
    if (result.kind === 'unanswered') {
      if (!NEVER_SENT.has(result.class)) this.#recordAmbiguous(route, `no response (${failureText(result.class)})`);
    } else if (result.code !== 'completed') {
      const failure = `${failureText(result.code)}, HTTP ${result.status}`;
      if (PROVIDER_FAILURES.has(result.code)) this.stop(route, `one of them already failed: ${failure}`);
      if (AMBIGUOUS_FAILURES.has(result.code)) this.#recordAmbiguous(route, failure);
    } else if (result.failedOver === true) this.stop(route, 'an earlier response says that one of them failed');
    else this.#completedRoutes.add(route);
  }

  #recordAmbiguous(route: string, failure: string): void {
    const count = (this.#ambiguousFailures.get(route) ?? 0) + 1;
    this.#ambiguousFailures.set(route, count);
    if (count >= MAX_AMBIGUOUS_FAILURES && !this.hasCompleted(route))
      this.stop(route, `${MAX_AMBIGUOUS_FAILURES} nodes failed the same way, which a provider may have caused: ${failure}`);
  }

  /** True if a chat may go to this route beside one on another node. */
  hasCompleted(route: string): boolean {
    return this.#completedRoutes.has(route);
  }

  stop(route: string, reason: string): void {
    this.#stopReasons.set(route, reason);
  }

  /** Returns why the route gets no more chats, or undefined if it still does. */
  forbids(route: string): string | undefined {
    const reason = this.#stopReasons.get(route);
    return reason === undefined ? undefined : `the members of ${route} are unknown, and ${reason}`;
  }
}
