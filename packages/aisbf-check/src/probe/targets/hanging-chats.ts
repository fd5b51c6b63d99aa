import { isSubset, takeRightWhile, uniq } from 'es-toolkit';
import { chatTimeouts } from '../../cluster-file/timeouts.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import { STALLED_CHAT_MS } from '../../patterns/standstills.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { chatOf, isTimedOut, type Ledger, type Ledgers, type Seen } from './ledger.js';

// Stops the chats of a run once their fate is known, because each further one would cost a whole time-out.

/** A timer may fire a little early. */
const FULL_WAIT_SHARE = 0.9;

const isChat = ({ request }: Seen): boolean => chatOf(request) !== undefined;
const isListing = ({ request }: Seen): boolean => request.kind === 'http' && request.needsCache === true;
const providersOf = (request: ProbeRequest): readonly string[] => chatOf(request)?.providers ?? [];

const hasTimedOut = (seen: Seen | undefined): boolean => seen?.isDoubted === false && isTimeout(seen.failure?.class ?? '');

const chatsOf = ({ seen, unusual }: Ledger): readonly Seen[] => (unusual.length === 0 ? [] : seen.filter(isChat));

/** Returns the last chats of all nodes if they hung on each. A node that has never responded does not count. */
function hungChatsOfAll({ hasLostChat, nodes, cluster }: Ledgers): readonly Seen[] {
  if (!hasLostChat) return [];
  const responding = nodes.filter(({ seen }) => seen.some(({ failure }) => failure === undefined));
  const lost = responding.map((node) => takeRightWhile(chatsOf(node), hasTimedOut));
  // A route or spec may set a time-out that a healthy model misses.
  const minMs = FULL_WAIT_SHARE * chatTimeouts(cluster.limits, []).headersTimeoutMs.ms;
  return lost.every((chats) => chats.some(({ waitedMs }) => waitedMs >= minMs)) ? lost.flat() : [];
}

/** Returns the providers of these chats if they, and not all chats, may be what hangs. */
function hangingProviders({ nodes }: Ledgers, hung: readonly Seen[]): readonly string[] | undefined {
  const providers = uniq(hung.flatMap(({ request }) => providersOf(request)));
  const hasCompleted = nodes.some(({ seen }) => seen.some((one) => isChat(one) && one.status === 200));
  const areDirect = hung.every(({ request }) => chatOf(request)?.kind === 'direct');
  return areDirect && (providers.length === 1 || hasCompleted) ? providers : undefined;
}

export function doAllNodesHang(ledgers: Ledgers): boolean {
  const hung = hungChatsOfAll(ledgers);
  return hung.length > 0 && hangingProviders(ledgers, hung) === undefined;
}

/** A chat that may reach another provider than those which hang is still sent, because it is their control. */
function wouldHang(ledgers: Ledgers, request: HttpRequest): boolean {
  if (request.chat === undefined) return doAllNodesHang(ledgers);
  const hung = hungChatsOfAll(ledgers);
  if (hung.length === 0) return false;
  const providers = hangingProviders(ledgers, hung);
  return providers === undefined || (request.chat?.providers !== undefined && isSubset(providers, request.chat.providers));
}

function waitsForRedis(node: Ledger): boolean {
  const chat = chatsOf(node).at(-1);
  const hasStalled = chat !== undefined && chat.waitedMs >= STALLED_CHAT_MS;
  return hasStalled || [chat, node.seen.findLast(isListing)].some((seen) => seen !== undefined && isTimedOut(seen));
}

/** Returns a skipped outcome for a chat or a model listing that would only hang, as those before it did. */
export function skipIfChatsHang(ledgers: Ledgers, request: HttpRequest): Outcome | undefined {
  if ((request.chat === undefined && request.needsCache !== true) || request.to.kind === 'neighbour') return undefined;
  // A drill sends such chats to learn how long they hang.
  if (ledgers.cluster.allow.includes('harm') || request.chat?.providers?.length === 0) return undefined;
  const waiting = ledgers.cacheGone && ledgers.sharing(request).find((node) => node.isNode && waitsForRedis(node));
  if (waiting)
    return withheldOutcome('waited-too-long', `Redis is unreachable, and a request that needs it already hung on ${waiting.name}`);
  return wouldHang(ledgers, request) ? withheldOutcome('waited-too-long', 'every node has already left a chat hanging') : undefined;
}
