import { isTimeout } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { type ChatResult, isLateCompletion, NEVER_SENT } from './chat-result.js';
import { UnknownProviderGuard } from './unknown-provider-guard.js';

// A node disables a provider for a while after repeated failures, which is called a cooldown. This file keeps the tool from causing one.
// A direct chat names one provider. A rotation is a route that chooses among several. A result of kind `meaning` is a parsed response.

const describe = (result: ChatResult): string =>
  result.kind === 'unanswered'
    ? `no response (${result.class})`
    : `${result.code}${result.late ? ' too late' : ''}, status ${result.status}`;

/** Whether the chat failed or was late in a way that its provider may have caused. */
export function countsAgainstProvider(result: ChatResult): boolean {
  if (result.kind === 'unanswered') return !NEVER_SENT.has(result.class);
  if (result.code === 'in-cooldown' || result.late) return true;
  return result.reachedProvider && result.code !== 'completed';
}

/** The balancer made this error itself. Each provider of the chat has completed a direct chat before, so none is blamed. */
const isBalancerError = ({ to }: HttpRequest, result: ChatResult): boolean =>
  to.kind === 'balancer' && result.kind === 'meaning' && result.code === 'gateway-error';

const isCompletion = (result: ChatResult): boolean => result.kind === 'meaning' && result.code === 'completed';

/** Names the kind of chat for a message. */
function describeChat({ kind, stream }: NonNullable<HttpRequest['chat']>, throughBalancer: boolean): string {
  if (throughBalancer) return 'a chat through the balancer';
  return stream ? 'a stream' : `a ${kind}`;
}

/** Whether the node needs Redis to serve the request. */
const needsCache = ({ chat, needsCache }: HttpRequest): boolean => chat !== undefined || needsCache === true;

/** A call that failed at a provider. If the members of a route are unknown, `provider` is the name of that route. */
export interface FailedCall {
  readonly node: string;
  readonly provider: string;
}

/** What is known about one provider on one node. */
interface ProviderState {
  readonly good: boolean;
  readonly why?: string;
  /**
   * Set if the provider is blocked only because the chat with this `key` was correct but late. That may be chance, so after the first late
   * chat (`isFirst`) one more direct chat is allowed. If that chat is in time, the state `before` is restored.
   */
  readonly late?: { readonly key: string; readonly before: ProviderState | undefined; readonly isFirst: boolean };
}

/**
 * Protects providers from this tool. It tracks which provider failed or was late on which node, and forbids a second chat there: another
 * failure could put the provider into cooldown, and a late provider can block the node.
 * A target here is a node id or the name of a neighbouring cluster, and targets do not affect each other.
 */
export class ProviderGuard {
  readonly #states = new Map<string, ProviderState>();
  readonly #respondingTargets = new Set<string>();
  readonly #unknownProviders = new UnknownProviderGuard();
  /** Targets on which a request that needs Redis timed out. */
  readonly #hung = new Set<string>();
  #cacheGone: Outcome | undefined;

  /** @param harmAllowed true if the user accepts cooldowns; the guard then forbids nothing */
  constructor(readonly harmAllowed: boolean) {}

  /** Takes over a failure from an earlier run, so that this run does not add a second one. */
  failedEarlier({ node, provider }: FailedCall): void {
    const why = 'a call failed there in an earlier attempt';
    this.#setState(provider, node, { good: false, why });
    this.#unknownProviders.stop(provider, why);
  }

  /** Notes that a node responded, so a chat through the balancer may reach it. */
  recordResponse(target: string): void {
    this.#respondingTargets.add(target);
  }

  /**
   * The last failure to reach the declared Redis, or undefined while it is reachable. Without Redis, released nodes keep every chat
   * waiting and may serve nothing else meanwhile.
   */
  get cacheGone(): Outcome | undefined {
    return this.#cacheGone;
  }

  set cacheGone(outcome: Outcome | undefined) {
    this.#cacheGone = outcome;
  }

  /** Records a request that got no response. */
  recordNoResponse(request: HttpRequest, targets: readonly string[], errorClass: ErrorClass): void {
    const [target, another] = targets;
    // With several candidates it is unknown which node hung.
    if (target !== undefined && another === undefined && needsCache(request) && isTimeout(errorClass)) this.#hung.add(target);
  }

  /** Records the result of a chat. @param targets the node that served it, or all candidates if that is unknown */
  record(request: HttpRequest, targets: readonly string[], result: ChatResult): void {
    const { chat } = request;
    // `sentinel` is the name of a route whose providers are unknown.
    if (chat?.sentinel !== undefined) this.#unknownProviders.record(chat.sentinel, request.key, result);
    if (!chat?.providers || isBalancerError(request, result)) return;
    const failed = countsAgainstProvider(result);
    const { confirms: repeatedLateKey } = chat;
    if (repeatedLateKey !== undefined && isCompletion(result) && !failed) this.#clear(repeatedLateKey);
    // Only a direct chat on a known node shows that a provider works. A rotation may have failed over to another provider.
    const completed = isCompletion(result) && chat.kind === 'direct' && targets.length === 1;
    if (!failed && !completed) return;
    for (const target of targets) {
      for (const provider of chat.providers) {
        const known = this.#stateOf(provider, target);
        if (failed) {
          const late = isLateCompletion(result) ? { late: { key: request.key, before: known, isFirst: known?.late === undefined } } : {};
          this.#setState(provider, target, { good: false, why: `${describe(result)} to ${request.key}`, ...late });
        } else if (known === undefined || known.late !== undefined) this.#setState(provider, target, known?.late?.before ?? { good: true });
      }
    }
  }

  /** Returns why the request must not be sent, or undefined. Only chats and requests that need Redis are ever forbidden. */
  forbids(request: HttpRequest, targets: readonly string[]): string | undefined {
    const { chat } = request;
    if (this.harmAllowed || !needsCache(request)) return undefined;
    const hungTarget = this.#cacheGone !== undefined ? targets.find((target) => this.#hung.has(target)) : undefined;
    if (hungTarget !== undefined)
      return `Redis is unreachable, and a request that needs it hung on ${hungTarget} before: one is enough to know`;
    if (!chat) return undefined;
    if (chat.sentinel !== undefined) return this.#unknownProviders.forbids(chat.sentinel);
    if (!chat.providers) return `skipped to protect providers: which of them ${request.key} may reach is unknown`;
    const throughBalancer = request.to.kind === 'balancer';
    const needsDirectSuccess = chat.kind !== 'direct' || throughBalancer || chat.stream === true;
    for (const target of targets) {
      for (const provider of chat.providers) {
        const state = this.#stateOf(provider, target);
        if (state?.late !== undefined) {
          const repeatsLateChat = state.late.key === chat.confirms;
          const isSecondChance = state.late.isFirst && !needsDirectSuccess;
          if (repeatsLateChat || isSecondChance) continue;
        }
        if (state && !state.good) return `${provider} failed on ${target} before: ${state.why}`;
        const mayReachTarget = !throughBalancer || this.#respondingTargets.has(target);
        if (needsDirectSuccess && state === undefined && mayReachTarget) {
          return `${provider} has not completed a direct chat on ${target}, and a failure within ${describeChat(chat, throughBalancer)} could put it into cooldown`;
        }
      }
    }
    return undefined;
  }

  /** A repeat has shown that the late chat was chance, so every provider that it blocked returns to its earlier state. */
  #clear(lateKey: string): void {
    for (const [key, { late }] of this.#states) {
      if (late?.key !== lateKey) continue;
      if (late.before === undefined) this.#states.delete(key);
      else this.#states.set(key, late.before);
    }
  }

  #setState(provider: string, target: string, state: ProviderState): void {
    this.#states.set(stateKey(provider, target), state);
  }

  #stateOf(provider: string, target: string): ProviderState | undefined {
    return this.#states.get(stateKey(provider, target));
  }
}

const stateKey = (provider: string, target: string): string => JSON.stringify([target, provider]);
