import { isPlainObject } from 'es-toolkit';
import { COOLDOWN_FAILURES, failuresIfBroken, failuresIfRejected } from '../../contracts/failure-counts.js';
import type { Failover } from '../../engine/chat/failover.js';
import { isUserProviderName } from '../../engine/probes/chat.js';
import { failureText } from '../../model/failure-text.js';
import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { ChatHarm, HttpRequest } from '../../model/probe-request.js';
import { type ChatResult, isLateCompletion, isUncounted, NEVER_SENT } from './chat-result.js';
import { LateChats } from './late-chats.js';
import { UnknownProviderGuard } from './unknown-provider-guard.js';

function describeFailure({ stream, providers }: ChatHarm, result: ChatResult): string {
  const call = stream ? 'stream' : 'chat';
  const already = providers?.length === 1 ? 'already' : 'is in a route that already';
  if (result.kind === 'unanswered') return `${already} left a ${call} unanswered (${failureText(result.class)})`;
  if (result.status !== 200) return `${already} failed a ${call} with status ${result.status}`;
  return `${already} ${stream ? 'broke off a stream' : 'returned a malformed response'}`;
}

export function countsAgainstProvider(result: ChatResult): boolean {
  if (result.kind === 'unanswered') return !NEVER_SENT.has(result.class);
  return result.code === 'in-cooldown' || (result.reachedProvider && result.code !== 'completed');
}

/** The balancer made this error itself. No provider is blamed, because each provider of the chat has already completed a direct chat. */
const isBalancerError = ({ to }: HttpRequest, result: ChatResult): boolean =>
  to.kind === 'balancer' && result.kind === 'meaning' && result.code === 'gateway-error';

const isCompletion = (result: ChatResult): boolean => result.kind === 'meaning' && result.code === 'completed';

function troubleOf(result: ChatResult): Failure['trouble'] {
  if (result.kind === 'unanswered') return isTimeout(result.class) ? 'time-out' : 'error';
  if (result.code === 'in-cooldown') return 'cooldown';
  return result.needsStream ? 'needs-stream' : 'error';
}

export interface FailedCall {
  readonly node: string;
  readonly provider: string;
}

interface Failure {
  readonly why: string;
  /** With `needs-stream`, the provider rejects only plain chats. */
  readonly trouble: 'cooldown' | 'time-out' | 'needs-stream' | 'error' | 'earlier-run';
}

/** What the run knows about one provider on one target. A target is a node id or the name of a neighbouring cluster. */
interface Link {
  readonly name: string;
  readonly provider: string;
  readonly target: string;
  /** The most failures that the node may have counted for this run since the provider last completed a chat there. */
  failures: number;
  /** Set once a direct chat has completed, or was refused without a call of the provider. */
  control?: 'completed' | 'refused';
  /** The last failure that a response showed. */
  failure?: Failure | undefined;
  /** The chat that clears the failures which a spare has hidden. */
  reset?: HttpRequest | undefined;
}

const isWorking = ({ control, failure }: Link): boolean => control === 'completed' && failure === undefined;

/** The failure of such a chat is known to belong to one link. */
const isPlain = ({ to, chat }: HttpRequest): boolean => to.kind !== 'balancer' && chat?.kind === 'direct' && chat.stream !== true;

const isRouteCall = ({ chat }: HttpRequest): boolean => chat?.declared !== undefined && chat.kind !== 'direct';

/**
 * Counts failures for each node and provider, as a release does. A chat goes out if its worst outcome starts no cooldown, or if its node has
 * shown that it reaches those providers. The one exception is the call that a declared route always gets.
 */
export class ProviderGuard {
  readonly #links = new Map<string, Map<string, Link>>();
  readonly #respondingTargets = new Set<string>();
  readonly #neighbours = new Set<string>();
  readonly #unknownProviders = new UnknownProviderGuard();
  readonly #lateChats = new LateChats();
  /** The first target of each declared route, and of each of its calls. */
  readonly #firstTargets = new Map<string, string>();
  readonly #failedRoutes = new Set<string>();

  /** @param harmAllowed true if the user accepts cooldowns; the guard then forbids nothing */
  constructor(readonly harmAllowed: boolean) {}

  /** Takes over a failure from an earlier run, so that this run does not add a second one. */
  failedEarlier({ node, provider }: FailedCall): void {
    const link = this.#link(provider, node);
    link.failures = COOLDOWN_FAILURES;
    link.failure = { why: 'failed an earlier attempt', trouble: 'earlier-run' };
    this.#unknownProviders.stop(provider, 'a call failed in an earlier attempt');
  }

  /** Notes that a node responded, so a chat through the balancer may reach it. */
  recordResponse(target: string): void {
    this.#respondingTargets.add(target);
  }

  recordSending({ chat, to }: HttpRequest): void {
    if (to.kind === 'neighbour') this.#neighbours.add(destinationName(to));
    if (chat?.declared === undefined) return;
    for (const name of [chat.declared.route, chat.declared.call])
      if (!this.#firstTargets.has(name)) this.#firstTargets.set(name, destinationName(to));
  }

  /** Records the result of a chat. @param targets the node that served it, or all candidates if that is unknown */
  record(request: HttpRequest, targets: readonly string[], result: ChatResult): void {
    const { chat } = request;
    if (chat?.sentinel !== undefined) this.#unknownProviders.record(chat.sentinel, result);
    if (!chat?.providers || isBalancerError(request, result)) return;
    const links = this.#linksOf(request, targets);
    if (countsAgainstProvider(result)) {
      if (chat.declared) this.#failedRoutes.add(routeKey(chat.declared.route, request));
      for (const link of links.filter(({ provider }) => !isUncounted(result, provider))) {
        link.failures += failuresIfBroken(chat);
        link.failure = { why: describeFailure(chat, result), trouble: troubleOf(result) };
      }
      return;
    }
    const isLate = isLateCompletion(result);
    if (isLate) for (const { name } of links) this.#lateChats.recordLate(name, request);
    else if (chat.confirms !== undefined && isCompletion(result)) this.#lateChats.withdraw(chat.confirms);
    // Only a direct chat on a known node shows that a provider works. A rotation may have failed over to another provider.
    if (chat.kind !== 'direct' || targets.length > 1) return;
    for (const link of links) {
      if (isCompletion(result)) this.#recordSuccess(link, isLate);
      else if (result.kind === 'meaning') link.control ??= 'refused';
    }
  }

  #recordSuccess(link: Link, isLate: boolean): void {
    link.control = 'completed';
    if (!isLate) this.#lateChats.recordInTime(link.name);
    // A provider that needs a stream would fail the next plain chat again.
    if (link.failure?.trouble === 'needs-stream') return;
    link.failures = 0;
    link.failure = undefined;
  }

  /** Counts the rejections that a completed route may have hidden. */
  recordFailover({ chat, to }: HttpRequest, { node, answeredBy, passedOver }: Failover): void {
    // A member may also have failed so badly that its cooldown has begun. One reset after each declared call shows that.
    const isFirstInDoubt = answeredBy === undefined && this.#firstTargets.get(chat?.declared?.call ?? '') === destinationName(to);
    if (answeredBy !== undefined && isWorking(this.#link(answeredBy, node))) this.#link(answeredBy, node).failures = 0;
    for (const { provider, failures, reset } of passedOver) {
      const link = this.#link(provider, node);
      link.failures += isFirstInDoubt ? COOLDOWN_FAILURES - 1 : failures;
      link.reset = reset;
    }
  }

  /** Returns the chats that clear the count of each working provider which would go into cooldown if it rejected this chat. */
  takeResets(request: HttpRequest, targets: readonly string[]): readonly HttpRequest[] {
    const due = this.#linksOf(request, targets).filter((link) => isWorking(link) && link.reset && isNearCooldown(link, request));
    const resets = due.flatMap(({ reset }) => reset ?? []);
    for (const link of due) link.reset = undefined;
    return resets;
  }

  /**
   * True if a route failed only because the run's control chat had failed before it. The member's cooldown then begins at its first try, and
   * a release spends all further tries on it. The next call skips that member, as the calls of applications do.
   */
  wasSpoiledByControl(request: HttpRequest, targets: readonly string[], result: ChatResult | undefined): boolean {
    const counted = result?.kind === 'meaning' ? (result.countedProviders ?? []) : [];
    const links = this.#linksOf(request, targets);
    const hadFailed = (provider: string): boolean => links.some((link) => link.provider === provider && link.failure?.trouble === 'error');
    return isRouteCall(request) && counted.length > 0 && counted.every(hadFailed) && links.some(isWorking);
  }

  /** A chat that was given up may yet fail at its provider. So it is repeated only if each of its providers is known to work. */
  allowsRepeat({ chat }: HttpRequest): boolean {
    const works = (provider: string): boolean => {
      const links = this.#linksTo(provider);
      return links.some(isWorking) && links.every(({ name, failure }) => failure === undefined && !this.#lateChats.has(name));
    };
    return this.harmAllowed || (chat?.stream !== true && chat?.providers?.every(works) === true);
  }

  /** Returns why a chat must not be sent, or undefined. */
  forbids(request: HttpRequest, targets: readonly string[]): string | undefined {
    const { chat, to } = request;
    if (this.harmAllowed || chat === undefined) return undefined;
    if (chat.sentinel !== undefined) return this.#unknownProviders.forbids(chat.sentinel);
    if (!chat.providers) return 'the providers that this chat may reach are unknown, so they cannot be protected';
    const mayServe = ({ target, failure }: Link): boolean =>
      to.kind !== 'balancer' || failure !== undefined || this.#respondingTargets.has(target);
    const links = this.#linksOf(request, targets).filter(mayServe);
    const risky = links.filter((link) => this.#riskOf(link, request) !== undefined);
    const [first] = risky;
    return first === undefined || this.#isOneCall(request, risky, links) ? undefined : this.#riskOf(first, request);
  }

  #riskOf(link: Link, request: HttpRequest): string | undefined {
    const { provider, target, failure } = link;
    if (failure === undefined && !this.#lateChats.allows(link.name, request, isPlain(request)))
      return `${provider} already completed a chat too late on ${target}`;
    if (isPlain(request) && link.failures + failuresIfBroken({ kind: 'direct' }) < COOLDOWN_FAILURES) return undefined;
    if (failure !== undefined) return isHarmlessAfter(failure, provider, request) ? undefined : `${provider} ${failure.why} on ${target}`;
    // A reset that is still due is sent before the chat.
    const lacksReset = isNearCooldown(link, request) && link.reset === undefined;
    if (isWorking(link)) return lacksReset ? `${provider} may have rejected the last chats on ${target}` : undefined;
    // A route may have the key or the role that a direct chat lacks, and then only the route can show that its provider works.
    if (link.control === 'refused' && isRouteCall(request)) return undefined;
    return `${provider} has not completed a direct chat on ${target}, and one failure of this chat could put it into cooldown`;
  }

  /**
   * A declared route is what applications call anyway, so each of its calls goes to one target even if a member has failed. No other node may
   * reach that member, so no target works better.
   */
  #isOneCall(request: HttpRequest, risky: readonly Link[], links: readonly Link[]): boolean {
    const declared = request.chat?.declared;
    if (declared === undefined || !isRouteCall(request) || this.#failedRoutes.has(routeKey(declared.route, request))) return false;
    const isLate = ({ name }: Link): boolean => this.#lateChats.has(name);
    const worksElsewhere = ({ provider }: Link): boolean =>
      this.#linksTo(provider).some((other) => isWorking(other) && !isLate(other) && !this.#neighbours.has(other.target));
    if (risky.some(worksElsewhere) || links.every(({ failure }) => failure?.trouble === 'earlier-run')) return false;
    // A slow member would block its node again for each further call.
    const isSlow = risky.some((link) => link.failure?.trouble === 'time-out' || isLate(link));
    if (isSlow && this.#firstTargets.has(declared.route)) return false;
    const target = destinationName(request.to);
    return (this.#firstTargets.get(declared.call) ?? target) === target;
  }

  #linksOf({ chat }: HttpRequest, targets: readonly string[]): readonly Link[] {
    return targets.flatMap((target) => (chat?.providers ?? []).map((provider) => this.#link(provider, target)));
  }

  #linksTo(provider: string): readonly Link[] {
    return [...(this.#links.get(provider)?.values() ?? [])];
  }

  #link(provider: string, target: string): Link {
    const byTarget = this.#links.get(provider) ?? new Map<string, Link>();
    const link = byTarget.get(target) ?? { name: JSON.stringify([target, provider]), provider, target, failures: 0 };
    this.#links.set(provider, byTarget.set(target, link));
    return link;
  }
}

function isHarmlessAfter({ trouble }: Failure, provider: string, request: HttpRequest): boolean {
  // A route does not call a provider in cooldown.
  if (trouble === 'cooldown') return isRouteCall(request);
  if (trouble === 'needs-stream' && request.chat?.stream === true) return true;
  // A node counts the failures of a user's own provider anew for each request, and only a stream can reach 3 by itself.
  const isStream = isPlainObject(request.body) && request.body['stream'] === true;
  return trouble === 'error' && isUserProviderName(provider) && !isStream;
}

/** A provider that completed a control chat accepts the other built-in chats too. It may reject a stream, or what the user wrote. */
function isNearCooldown({ failures }: Link, { chat, step }: HttpRequest): boolean {
  const mayBeRejected = chat?.stream === true || step !== undefined || (chat?.declared !== undefined && chat.variant === undefined);
  return chat !== undefined && mayBeRejected && failures > 0 && failures + failuresIfRejected(chat) >= COOLDOWN_FAILURES;
}

const routeKey = (route: string, { to }: HttpRequest): string => JSON.stringify([route, destinationName(to)]);
