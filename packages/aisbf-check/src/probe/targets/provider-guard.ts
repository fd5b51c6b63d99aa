import { failureText } from '../../model/failure-text.js';
import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { type ChatResult, isLateCompletion, NEVER_SENT } from './chat-result.js';
import { UnknownProviderGuard } from './unknown-provider-guard.js';

function describeResult({ chat }: HttpRequest, result: ChatResult): string {
  const call = chat?.stream ? 'stream' : 'chat';
  if (result.kind === 'unanswered') return `left a ${call} unanswered (${failureText(result.class)})`;
  if (result.code === 'completed') return `completed a ${call} too late`;
  if (result.status !== 200) return `failed a ${call} with status ${result.status}`;
  return chat?.stream ? 'broke off a stream' : 'returned a malformed response';
}

export function countsAgainstProvider(result: ChatResult): boolean {
  if (result.kind === 'unanswered') return !NEVER_SENT.has(result.class);
  if (result.code === 'in-cooldown' || result.late) return true;
  return result.reachedProvider && result.code !== 'completed';
}

/** The balancer made this error itself. No provider is blamed, because each provider of the chat has already completed a direct chat. */
const isBalancerError = ({ to }: HttpRequest, result: ChatResult): boolean =>
  to.kind === 'balancer' && result.kind === 'meaning' && result.code === 'gateway-error';

const isCompletion = (result: ChatResult): boolean => result.kind === 'meaning' && result.code === 'completed';

function troubleOf(result: ChatResult): 'cooldown' | 'slow' | 'error' {
  if (result.kind === 'unanswered') return isTimeout(result.class) ? 'slow' : 'error';
  if (result.code === 'in-cooldown') return 'cooldown';
  return isLateCompletion(result) ? 'slow' : 'error';
}

function describeChat({ kind, stream }: NonNullable<HttpRequest['chat']>, throughBalancer: boolean): string {
  if (throughBalancer) return 'a chat through the balancer';
  return stream ? 'a stream' : `a ${kind}`;
}

const needsCache = ({ chat, needsCache }: HttpRequest): boolean => chat !== undefined || needsCache === true;

export interface FailedCall {
  readonly node: string;
  readonly provider: string;
}

/** Describes a chat that was correct but late. One late chat may be chance, so the block on its provider can be lifted. */
interface LateChat {
  readonly requestKey: string;
  /** The provider's state before the late chat. It is restored if another chat is in time. */
  readonly previousState: ProviderState | undefined;
  /** After the provider's first late chat, one more direct chat is allowed. */
  readonly isFirst: boolean;
}

interface ProviderState {
  readonly isHealthy: boolean;
  readonly why?: string;
  readonly lateChat?: LateChat;
  /** The provider rejects only plain chats. A stream that it completes resets the node's count of its failures. */
  readonly needsStream?: boolean;
  /** A route does not call a provider in `cooldown`, and blocks its node while it waits for a `slow` one. */
  readonly trouble?: 'cooldown' | 'slow' | 'error' | 'earlier-run';
}

/**
 * Protects providers from this tool. After a provider failed or was late on a node, the guard forbids more chats to it on that node.
 * Another failure could put the provider into cooldown, and a late provider can block the node.
 * A target here is a node id or the name of a neighbouring cluster, and targets do not affect each other.
 */
export class ProviderGuard {
  readonly #states = new Map<string, ProviderState>();
  readonly #respondingTargets = new Set<string>();
  readonly #unknownProviders = new UnknownProviderGuard();
  /** Targets on which a request that needs Redis timed out. */
  readonly #hungTargets = new Set<string>();
  readonly #firstTargets = new Map<string, string>();
  readonly #failedRoutes = new Set<string>();
  #cacheGone: Outcome | undefined;
  /** True while one control chat for each provider serves all nodes. */
  sharesControls = false;

  /** @param harmAllowed true if the user accepts cooldowns; the guard then forbids nothing */
  constructor(readonly harmAllowed: boolean) {}

  /** Takes over a failure from an earlier run, so that this run does not add a second one. */
  failedEarlier({ node, provider }: FailedCall): void {
    this.#setState(provider, node, { isHealthy: false, why: 'failed an earlier attempt', trouble: 'earlier-run' });
    this.#unknownProviders.stop(provider, 'a call failed in an earlier attempt');
  }

  /** Notes that a node responded, so a chat through the balancer may reach it. */
  recordResponse(target: string): void {
    this.#respondingTargets.add(target);
  }

  /**
   * The last failure to reach Redis, or undefined while Redis is reachable. Without Redis, a node of an AISBF release keeps every chat
   * waiting, and may serve no other request meanwhile.
   */
  get cacheGone(): Outcome | undefined {
    return this.#cacheGone;
  }

  set cacheGone(outcome: Outcome | undefined) {
    this.#cacheGone = outcome;
  }

  recordNoResponse(request: HttpRequest, targets: readonly string[], errorClass: ErrorClass): void {
    const [target] = targets;
    // With several possible targets it is unknown which node hung.
    if (target === undefined || targets.length > 1) return;
    if (needsCache(request) && isTimeout(errorClass)) this.#hungTargets.add(target);
  }

  /** Records the result of a chat. @param targets the node that served it, or all candidates if that is unknown */
  record(request: HttpRequest, targets: readonly string[], result: ChatResult): void {
    const { chat } = request;
    if (chat?.sentinel !== undefined) this.#unknownProviders.record(chat.sentinel, result);
    if (!chat?.providers || isBalancerError(request, result)) return;
    const failed = countsAgainstProvider(result);
    if (failed || isCompletion(result)) this.#recordDeclaredCall(request, result);
    if (chat.confirms !== undefined && isCompletion(result) && !failed) this.#clear(chat.confirms);
    // Only a direct chat on a known node shows that a provider works. A rotation may have failed over to another provider.
    const provesHealth = isCompletion(result) && chat.kind === 'direct' && targets.length === 1;
    if (!failed && !provesHealth) return;
    for (const target of targets) {
      for (const provider of chat.providers) {
        if (failed) this.#recordFailure(provider, target, request, result);
        else this.#recordSuccess(provider, target);
      }
    }
  }

  #recordDeclaredCall({ chat, to }: HttpRequest, result: ChatResult): void {
    if (chat?.declared === undefined) return;
    const { route, call } = chat.declared;
    for (const name of [route, call]) if (!this.wasServed(name)) this.#firstTargets.set(name, destinationName(to));
    if (!isCompletion(result)) this.#failedRoutes.add(stateKey(route, destinationName(to)));
  }

  wasServed(name: string): boolean {
    return this.#firstTargets.has(name);
  }

  /** A chat that was given up may yet fail at its provider. So it is repeated only if each of its providers is known to work. */
  allowsRepeat({ chat }: HttpRequest): boolean {
    return this.harmAllowed || (chat?.stream !== true && chat?.providers?.every((provider) => this.#works(provider)) === true);
  }

  #works(provider: string): boolean {
    const states = [...this.#respondingTargets].flatMap((target) => this.#stateOf(provider, target) ?? []);
    return states.length > 0 && states.every(({ isHealthy }) => isHealthy);
  }

  isTested(provider: string, target: string): boolean {
    return this.#stateOf(provider, target) !== undefined;
  }

  failedMembers({ chat }: HttpRequest, targets: readonly string[]): readonly ProviderState[] {
    const states = targets.flatMap((target) => (chat?.providers ?? []).flatMap((provider) => this.#stateOf(provider, target) ?? []));
    return states.filter(({ isHealthy, trouble, needsStream }) => !isHealthy && trouble !== 'cooldown' && !(needsStream && chat?.stream));
  }

  /** A declared route is what applications call anyway. So one target gets each of its calls even if a member has failed. */
  #allowsDeclaredRoute(request: HttpRequest, targets: readonly string[]): boolean {
    const { declared, kind, providers = [] } = request.chat ?? {};
    if (declared === undefined || kind === 'direct') return false;
    const troubles = this.failedMembers(request, targets).map(({ trouble }) => trouble);
    if (troubles.length === 0) return true;
    const target = destinationName(request.to);
    const failedEarlier = troubles.filter((trouble) => trouble === 'earlier-run').length === providers.length * targets.length;
    if (failedEarlier || troubles.includes('slow') || this.#failedRoutes.has(stateKey(declared.route, target))) return false;
    return (this.#firstTargets.get(declared.call) ?? target) === target;
  }

  #recordFailure(provider: string, target: string, request: HttpRequest, result: ChatResult): void {
    const previousState = this.#stateOf(provider, target);
    const why = `${request.chat?.providers?.length === 1 ? '' : 'is in a route that '}already ${describeResult(request, result)}`;
    const needsStream = result.kind === 'meaning' && result.needsStream === true;
    const blocked: ProviderState = { isHealthy: false, why, needsStream, trouble: troubleOf(result) };
    const lateChat: LateChat = { requestKey: request.key, previousState, isFirst: previousState?.lateChat === undefined };
    this.#setState(provider, target, isLateCompletion(result) ? { ...blocked, lateChat } : blocked);
  }

  /** A success lifts the block after a late chat, but not the block after a failure. */
  #recordSuccess(provider: string, target: string): void {
    const state = this.#stateOf(provider, target);
    if (state === undefined) this.#setState(provider, target, { isHealthy: true });
    else if (state.lateChat !== undefined) this.#setState(provider, target, state.lateChat.previousState ?? { isHealthy: true });
  }

  /** Returns why the request must not be sent, or undefined. Only chats and requests that need Redis are ever forbidden. */
  forbids(request: HttpRequest, targets: readonly string[]): string | undefined {
    const { chat } = request;
    if (this.harmAllowed || !needsCache(request)) return undefined;
    const hungTarget = this.#cacheGone !== undefined ? targets.find((target) => this.#hungTargets.has(target)) : undefined;
    if (hungTarget !== undefined) return `Redis is unreachable, and a request that needs it already hung on ${hungTarget}`;
    if (!chat) return undefined;
    if (chat.sentinel !== undefined) return this.#unknownProviders.forbids(chat.sentinel);
    if (!chat.providers) return 'the providers that this chat may reach are unknown, so they cannot be protected';
    if (this.#allowsDeclaredRoute(request, targets)) return undefined;
    const throughBalancer = request.to.kind === 'balancer';
    // These chats are allowed only after the provider has completed a plain direct chat on the target.
    const needsDirectSuccess = chat.kind !== 'direct' || throughBalancer || chat.stream === true;
    for (const target of targets) {
      for (const provider of chat.providers) {
        const state = this.#stateOf(provider, target);
        if (state?.lateChat !== undefined) {
          const repeatsLateChat = state.lateChat.requestKey === chat.confirms;
          const isSecondChance = state.lateChat.isFirst && !needsDirectSuccess;
          if (repeatsLateChat || isSecondChance || chat.timesStore) continue;
        }
        if (state?.needsStream && chat.stream) continue;
        if (state && !state.isHealthy) return `${provider} ${state.why} on ${target}`;
        const mayReachTarget = !throughBalancer || this.#respondingTargets.has(target);
        if (needsDirectSuccess && state === undefined && mayReachTarget && !(this.sharesControls && this.#works(provider))) {
          return `${provider} has not completed a direct chat on ${target}, and a failure within ${describeChat(chat, throughBalancer)} could put it into cooldown`;
        }
      }
    }
    return undefined;
  }

  /** Restores the previous state of every provider that a late chat blocked. Call it when the repeat of that chat was in time. */
  #clear(lateRequestKey: string): void {
    for (const [key, { lateChat }] of this.#states) {
      if (lateChat?.requestKey !== lateRequestKey) continue;
      if (lateChat.previousState === undefined) this.#states.delete(key);
      else this.#states.set(key, lateChat.previousState);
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
