import { isSubset, takeRightWhile, uniq } from 'es-toolkit';
import { chatTimeouts } from '../../cluster-file/timeouts.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import { STALLED_CHAT_MS } from '../../patterns/standstills.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { chatOf, type EndedRequest, gotResponse, isChat, isTimedOut, type Ledger, type Ledgers } from './ledger.js';

// Stops sending chats once it is clear that they will hang, because each further one would cost a whole time-out (60 s by default).
// A ledger is the run's log of its requests to one target. A direct chat names one provider, and a rotation tries several.

/** A chat that waited this share of its time-out has waited in full, because a timer may fire a little early. */
const FULL_WAIT_SHARE = 0.9;

/**
 * Returns a skipped outcome for a chat or a model listing that would only hang, as those before it did. Both need Redis on the node.
 * @example
 * Redis is unreachable, and a chat on `aisbf-1` took 15 s. Further chats and listings on `aisbf-1` are skipped; `/version` is sent.
 */
export function skipIfChatsHang(ledgers: Ledgers, request: HttpRequest): Outcome | undefined {
  const isChatOrListing = request.chat !== undefined || isListing(request);
  const goesToOtherCluster = request.to.kind === 'neighbour';
  if (!isChatOrListing || goesToOtherCluster) return undefined;
  // A user allows `harm` for an outage drill, which sends such chats on purpose to learn how long they hang.
  if (ledgers.cluster.allow.includes('harm')) return undefined;
  const reachesNoProvider = request.chat?.providers?.length === 0;
  if (reachesNoProvider) return undefined;
  const stalledNode = nodeWaitingForRedis(ledgers, request);
  if (stalledNode !== undefined) {
    return withheldOutcome('waited-too-long', `Redis is unreachable, and a request that needs it already hung on ${stalledNode.name}`);
  }
  return wouldHang(ledgers, request) ? withheldOutcome('waited-too-long', 'a chat has already hung on every node') : undefined;
}

/** `needsCache` marks the listings that a node can only serve with Redis. */
const isListing = (request: ProbeRequest): boolean => request.kind === 'http' && request.needsCache === true;

/** While Redis is unreachable, returns a node that may serve this request and has already hung for lack of Redis. */
function nodeWaitingForRedis(ledgers: Ledgers, request: HttpRequest): Ledger | undefined {
  if (ledgers.redisFailure === undefined) return undefined;
  return ledgers.sharingNodeWith(request).find((ledger) => ledger.isNode && hasLastChatOrListingHung(ledger));
}

function hasLastChatOrListingHung(node: Ledger): boolean {
  const lastChat = chatsIfAnyTrouble(node).at(-1);
  // Without Redis, AISBF still completes a chat, but takes 10 s or more (`STALLED_CHAT_MS`).
  const hasChatHung = lastChat !== undefined && (lastChat.waitedMs >= STALLED_CHAT_MS || isTimedOut(lastChat));
  if (hasChatHung) return true;
  const lastListing = node.ended.findLast(({ request }) => isListing(request));
  return lastListing !== undefined && isTimedOut(lastListing);
}

/**
 * A request would hang only if chats have hung on every node. If particular providers may be the cause, a chat that can reach another
 * provider is still sent, because its result tells whether they are.
 * @example Direct chats over `alpha` timed out on every node. A rotation over only `alpha` would hang; one over `alpha` and `beta` is sent.
 */
function wouldHang(ledgers: Ledgers, { chat }: HttpRequest): boolean {
  const hungChats = chatsHangingOnEveryNode(ledgers);
  if (hungChats.length === 0) return false;
  const suspects = suspectsOf(ledgers, hungChats);
  if (suspects === 'all-nodes') return true;
  // `isSubset` takes the larger set first: every provider of this chat must be a suspect.
  return chat?.providers !== undefined && isSubset(suspects, chat.providers);
}

/** True if chats hang on every node, and no particular provider can be the cause. */
export function doAllNodesHang(ledgers: Ledgers): boolean {
  const hungChats = chatsHangingOnEveryNode(ledgers);
  return hungChats.length > 0 && suspectsOf(ledgers, hungChats) === 'all-nodes';
}

/**
 * Returns the latest time-outs of all nodes if chats hang on each of them, and otherwise nothing. A node that never responded is ignored.
 * @example A chat timed out on both `aisbf-1` and `aisbf-2`, so both chats are returned. Once `aisbf-2` completes a chat, none is.
 */
function chatsHangingOnEveryNode({ hasChatTimedOut, nodes, cluster }: Ledgers): readonly EndedRequest[] {
  if (!hasChatTimedOut) return [];
  const respondingNodes = nodes.filter(({ ended }) => ended.some(gotResponse));
  const timeoutsByNode = respondingNodes.map((node) => takeRightWhile(chatsIfAnyTrouble(node), hasTimedOutByItself));
  // A user's route may set a time-out so short that a healthy model misses it. Only the time-out that applies without routes shows a hang.
  const timeoutWithoutRoutesMs = chatTimeouts(cluster.limits, []).headersTimeoutMs.ms;
  const hasHung = ({ waitedMs }: EndedRequest): boolean => waitedMs >= FULL_WAIT_SHARE * timeoutWithoutRoutesMs;
  return timeoutsByNode.every((chats) => chats.some(hasHung)) ? timeoutsByNode.flat() : [];
}

/** True for a time-out of any length, unless the load of this run may have caused it. */
const hasTimedOutByItself = ({ failure, mayBeCausedByRun }: EndedRequest): boolean => !mayBeCausedByRun && isTimeout(failure?.class ?? '');

/**
 * Decides whether the providers of the hung chats are suspected, or the nodes themselves.
 * @example Only direct chats over `alpha` hung: `['alpha']`. Those over `beta` hung too, and no chat has completed: `all-nodes`.
 */
function suspectsOf({ nodes }: Ledgers, hungChats: readonly EndedRequest[]): readonly string[] | 'all-nodes' {
  // Only a direct chat tells which provider it waited for.
  const areAllDirect = hungChats.every(({ request }) => chatOf(request)?.kind === 'direct');
  if (!areAllDirect) return 'all-nodes';
  const providers = uniq(hungChats.flatMap(({ request }) => chatOf(request)?.providers ?? []));
  if (providers.length === 1) return providers;
  // Several providers are suspected only if the nodes have shown that they can complete a chat at all.
  const isCompletedChat = (ended: EndedRequest): boolean => isChat(ended) && ended.status === 200;
  return nodes.some(({ ended }) => ended.some(isCompletedChat)) ? providers : 'all-nodes';
}

/** Returns the chats of a node. If nothing on the node has failed or been slow, no chat can have hung, so the search is saved. */
const chatsIfAnyTrouble = ({ ended, failedOrSlow }: Ledger): readonly EndedRequest[] =>
  failedOrSlow.length === 0 ? [] : ended.filter(isChat);
