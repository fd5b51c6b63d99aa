import { isConcurrentChat, isConfirmation } from '../../model/chat-purpose.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest, ReadRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { MIN_SLOW_RESPONSES } from '../../patterns/slowness.js';
import { isExpensive } from '../../patterns/standstills.js';
import { longestQueueMs } from '../targets/extended-timeouts.js';
import {
  BALANCER,
  chatOf,
  type EndedRequest,
  hasTimedOut,
  isChat,
  isTimedOut,
  type Ledger,
  type Ledgers,
  providersOf,
} from '../targets/ledger.js';
import { hasOnlySlowResponses } from '../targets/slow-targets.js';
import { withheldOutcome } from './permissions.js';

// Limits the time that a run loses to unhealthy targets. Once stalls have used up the budget, those targets and providers get no further
// probes. An overdue run has a smaller budget and makes fewer exceptions. Specs, writes and clean-up are always sent.

/** A healthy full run takes about 20 s, so a run that loses this much time to stalls is about 45 s old. */
const MAX_STALLED_MS = 25_000;
/** Nothing is skipped in a run that is younger than this. */
const MIN_RUN_MS = 45_000;
/** A run may observe the cluster for a set period. Nothing is skipped until this long after that period. */
const MIN_MS_BEYOND_OBSERVATION = 35_000;
/** This long after skipping may begin, a run is overdue. That leaves half a default chat time-out for requests in flight and for clean-up. */
const OVERDUE_AFTER_MS = 30_000;
/** An overdue run skips a target that has cost it this much time. */
const MAX_STALLED_WHEN_OVERDUE_MS = 12_000;
/** A target counts as slow for all chats if at least this many of them stalled, and these are the majority. */
const MIN_STALLED_CHATS = 6;
/** A node gets its chats one by one, so each further provider would cost a whole time-out. */
const MIN_LOST_CHATS = 2;

const STORE_NAMES: Readonly<Record<string, string>> = { sql: 'MySQL', redis: 'Redis' };

/** A request that cost the run time from `fromMs` on. */
interface Stall extends EndedRequest {
  readonly fromMs: number;
}

/**
 * Returns the requests that timed out, the chats that exceeded their latency limit, and the other requests that took seconds for no
 * ordinary reason. It judges by all that is known now, so the first slow response of a busy cluster is forgiven later.
 */
function stallsOf(ledgers: Ledgers, ledger: Ledger): readonly Stall[] {
  if (ledger.failedOrSlow.length === 0) return [];
  const [queueMs, isAlwaysSlow] = [longestQueueMs(ledgers, ledger), hasOnlySlowResponses(ledger)];
  const startOf = (ended: EndedRequest): number | undefined => {
    const { request, sentMs, status = 0, waitedMs, silentSinceMs } = ended;
    if (request.step !== undefined || ended.mayBeCausedByRun || request.kind === 'tls') return undefined;
    if (ended.failure !== undefined) return isTimedOut(ended) || ended.failure.class === 'store-timeout' ? sentMs : undefined;
    if (request.kind !== 'http') return undefined;
    // Chats that are sent concurrently delay each other, and a request that is padded to a large size may be slow to upload.
    if (request.chat !== undefined) return ended.isLate && !isConcurrentChat(request) ? sentMs : undefined;
    if (!isSlow(waitedMs, 'stalledResponse') || request.bodyBytes !== undefined) return undefined;
    if (status >= 500) return sentMs;
    // A healthy node takes seconds for a listing, and serves nobody while it waits for the slow model of any client.
    if ((isExpensive(request) && status < 400) || waitedMs <= queueMs) return undefined;
    if (isAlwaysSlow) return sentMs;
    // In a burst, requests queue behind each other while responses keep arriving. Only the time without any response counts.
    return isSlow(ended.endMs - silentSinceMs, 'stalledResponse') ? silentSinceMs : undefined;
  };
  return ledger.failedOrSlow.flatMap((ended) => {
    const fromMs = startOf(ended);
    return fromMs === undefined ? [] : [{ ...ended, fromMs }];
  });
}

/** Concurrent stalls count once, and time in which this machine was starved of CPU does not count. */
function lostMsTo(stalls: readonly Stall[]): number {
  let [lostMs, countedUntilMs] = [0, 0];
  for (const { fromMs, endMs, unstarvedShare } of stalls.toSorted((a, b) => a.fromMs - b.fromMs)) {
    lostMs += unstarvedShare * Math.max(0, endMs - Math.max(fromMs, countedUntilMs));
    countedUntilMs = Math.max(countedUntilMs, endMs);
  }
  return lostMs;
}

const isNoChat = (ended: EndedRequest): boolean => !isChat(ended);

const chatsOver = ({ ended }: Ledger, provider: string): readonly EndedRequest[] =>
  ended.filter(({ request }) => providersOf(request).includes(provider));

/** Returns the name of a provider that stalled on the way of this chat. A healthy provider is late now and then, so one late chat is not enough. */
function stalledProviderOf(ledgers: Ledgers, request: ProbeRequest): string | undefined {
  const isClusterWide = chatOf(request)?.sentinel !== undefined;
  const own = ledgers.of(request);
  // The balancer may choose the node on which the provider stalled.
  for (const ledger of isClusterWide || own.name === BALANCER ? ledgers.all : [own]) {
    const stalled = new Set(stallsOf(ledgers, ledger).map((stall) => stall.request));
    if (stalled.size === 0) continue;
    const hasStalled = (chat: EndedRequest | undefined): boolean => chat !== undefined && stalled.has(chat.request);
    const isSevere = (chat: EndedRequest, index: number, chats: readonly EndedRequest[]): boolean =>
      hasStalled(chat) &&
      (chat.failure !== undefined || chat.unstarvedShare * chat.waitedMs >= MAX_STALLED_MS || hasStalled(chats[index - 1]));
    const provider = providersOf(request).find((name) => chatsOver(ledger, name).some(isSevere));
    if (provider !== undefined) return isClusterWide ? provider : `${provider} on ${ledger.name}`;
  }
  return undefined;
}

/** The first chat over each provider, and the repeat of a late chat, go even to an unhealthy node. They show whether a provider is the cause. */
const mayShowWhichProviderStalls = (ledger: Ledger, request: ProbeRequest): boolean =>
  isConfirmation(request) || providersOf(request).some((provider) => chatsOver(ledger, provider).length === 0);

/** True if a target stalled for long, or if most of its chats were late whatever their provider, as they are behind a slow database. */
function hasCostMuchTime(ledgers: Ledgers, ledger: Ledger): boolean {
  const stalls = stallsOf(ledgers, ledger);
  if (stalls.length === 0) return false;
  const [chats, stalledChats] = [ledger.ended.filter(isChat), stalls.filter(isChat)];
  const lostChats = stalledChats.filter(({ request, failure }) => failure !== undefined && chatOf(request)?.kind === 'direct');
  const areMostChatsLate = stalledChats.length >= MIN_STALLED_CHATS && 2 * stalledChats.length > chats.length;
  const areAllChatsLost = lostChats.length >= MIN_LOST_CHATS && stalledChats.length === chats.length;
  return areMostChatsLate || areAllChatsLost || lostMsTo(stalls.filter(isNoChat)) >= MAX_STALLED_WHEN_OVERDUE_MS;
}

function isTooSlowWhenOverdue(ledgers: Ledgers, ledger: Ledger): boolean {
  if (hasCostMuchTime(ledgers, ledger)) return true;
  const slowNodes = ledger.name === BALANCER ? ledgers.nodes.filter((node) => hasCostMuchTime(ledgers, node)) : [];
  return slowNodes.length > 0 && (stallsOf(ledgers, ledger).length > 0 || slowNodes.length === ledgers.nodes.length);
}

const isReadOnNewConnection = (request: ProbeRequest): boolean =>
  request.kind === 'http' && request.method === 'GET' && request.fresh === true;

function isAlwaysSent(ledgers: Ledgers, request: HttpRequest | ReadRequest): boolean {
  const [chat, ledger] = [chatOf(request), ledgers.of(request)];
  if (request.kind === 'http' && request.closesRun) return true;
  if (request.step !== undefined || (chat === undefined ? request.effect !== 'read' : chat.timesStore === true)) return true;
  // The watchers time a target in the last stage. Without these reads, one that is slow but never times out would get no finding.
  if (isReadOnNewConnection(request) && !hasTimedOut(ledger))
    if (ledger.ended.filter((ended) => isReadOnNewConnection(ended.request)).length < MIN_SLOW_RESPONSES) return true;
  if (request.kind !== 'http' || !ledgers.specProbes.has(request.key)) return false;
  // Only chats that stalled are a reason to skip the chat of a declared route. The reads of other checks are none.
  const targets = ledger.name === BALANCER ? [ledger, ...ledgers.nodes] : [ledger];
  return chat === undefined || targets.every((target) => !stallsOf(ledgers, target).some(isChat));
}

/** Returns a skipped outcome if the budget is used up and the request would go to something unhealthy. */
export function skipIfBudgetUsedUp(ledgers: Ledgers, request: HttpRequest | ReadRequest): Outcome | undefined {
  const { clock, cluster } = ledgers;
  // A wait for the pace is no lost time, so it does not make the run older.
  const minRunMs = Math.max(MIN_RUN_MS, cluster.limits.observeMs + MIN_MS_BEYOND_OBSERVATION) + ledgers.paceWaitMs();
  if (clock.now() < minRunMs || isAlwaysSent(ledgers, request)) return undefined;
  const ledger = ledgers.of(request);
  const name = STORE_NAMES[request.kind] ?? ledger.name;
  const provider = chatOf(request) && stalledProviderOf(ledgers, request);
  const hasStalled = stallsOf(ledgers, ledger).some(isNoChat) && (provider !== undefined || !mayShowWhichProviderStalls(ledger, request));
  const unhealthy = hasStalled ? name : provider;
  // A busy machine does not postpone the moment at which a run is overdue, because the user waits all the same.
  const isSlowTarget = clock.now() >= minRunMs + OVERDUE_AFTER_MS && isTooSlowWhenOverdue(ledgers, ledger);
  if (unhealthy === undefined && !isSlowTarget) return undefined;
  const lostMs = lostMsTo(ledgers.all.flatMap((one) => stallsOf(ledgers, one)));
  const budgetMs = lostMs >= MAX_STALLED_MS || !isSlowTarget ? MAX_STALLED_MS : MAX_STALLED_WHEN_OVERDUE_MS;
  if (lostMs < budgetMs || clock.unstarvedMsSince(0) < minRunMs) return undefined;
  const why = `${unhealthy ?? name} was slow or timed out, and the run has already lost ${budgetMs / 1000} s to such waits`;
  return withheldOutcome('waited-too-long', why);
}
