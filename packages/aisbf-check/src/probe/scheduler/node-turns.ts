import { DEFAULT_PER_NODE } from '../../cluster-file/cluster.js';
import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isExpensive, SLOW_CHAT_MS } from '../../patterns/standstills.js';
import type { ActiveRequest, Ledger, Ledgers } from '../targets/ledger.js';

// Keeps the requests of this run from queueing behind each other on a node. Cheap requests share a node, and an expensive one has it to
// itself. A waiting request reserves nothing, so a node that hangs does not hold up the other nodes.

type Turn = ActiveRequest<HttpRequest>;

/** A cheap request that is this old hangs, and no longer keeps the others waiting. */
const MAX_CHEAP_TURN_MS = 2000;
/** A model may serve one call at a time. If fewer than this many calls fit into the limit of a chat, the nodes take turns to call it. */
const MIN_CALLS_WITHIN_LIMIT = 3;

/** Chats of one kind call the same models. */
const chatKindOf = ({ chat, factors }: HttpRequest): string =>
  `${chat?.kind} ${chat?.stream} ${chat?.providers ?? chat?.sentinel} ${factors.provider}`;

/** True if the cluster file asks for more concurrency than the default. After a lost chat, only single ones can show what hangs. */
export const allowsOverlap = (ledgers: Ledgers): boolean => ledgers.cluster.limits.perNode > DEFAULT_PER_NODE && !ledgers.hasChatTimedOut;

function mayShareNode(first: HttpRequest, second: HttpRequest): boolean {
  if (first.to.kind === second.to.kind) return destinationName(first.to) === destinationName(second.to);
  return first.to.kind !== 'neighbour' && second.to.kind !== 'neighbour';
}

export const mayShareProvider = (first: HttpRequest, second: HttpRequest): boolean =>
  first.chat?.providers?.some((provider) => second.chat?.providers?.includes(provider)) === true;

/** The first call of a route with a latency limit has its models to itself, because they may serve one call at a time. */
const isFirstTimedCall = ({ endedChatKinds }: Ledgers, request: HttpRequest): boolean =>
  request.chat?.lateAfterMs !== undefined && request.chat.kind !== 'direct' && !endedChatKinds.has(chatKindOf(request));

/** A control chat that hangs beside another would not show which provider is the cause. */
const isControl = ({ chat, step, factors }: HttpRequest): boolean =>
  chat?.kind === 'direct' && factors.provider !== undefined && (step ?? chat.declared ?? chat.variant) === undefined;

function disturb(ledgers: Ledgers, first: Turn, second: Turn): boolean {
  if (first.request.chat?.atOnce && second.request.chat?.atOnce) return false;
  const either = (holds: (turn: Turn) => boolean | undefined): boolean => holds(first) === true || holds(second) === true;
  if (mayShareProvider(first.request, second.request) && either(({ request }) => ledgers.needsTurnsAtModel.get(chatKindOf(request))))
    return true;
  if (mayShareProvider(first.request, second.request) && either(({ request }) => isFirstTimedCall(ledgers, request))) return true;
  if (!mayShareNode(first.request, second.request)) return false;
  if (either(({ isAlone }) => isAlone)) return true;
  if (allowsOverlap(ledgers) && !either(({ request }) => request.health || isControl(request))) return false;
  return either(({ request }) => isExpensive(request));
}

function admit(ledgers: Ledgers, turn: Turn): void {
  const begin = ledgers.waiting.get(turn);
  if (begin === undefined) return;
  const rivals = turn.isExclusive
    ? [...ledgers.exclusiveRequests, ...ledgers.sharingNodeWith(turn.request).flatMap(cheapTurnsOf)]
    : ledgers.exclusiveRequests;
  for (const rival of rivals) if (disturb(ledgers, turn, rival)) return;
  ledgers.waiting.delete(turn);
  begin();
}

const cheapTurnsOf = ({ active }: Ledger): readonly Turn[] =>
  [...active].filter((turn): turn is Turn => turn.request.kind === 'http' && !turn.isExclusive && turn.isOverdue !== true);

/** Starts the requests that may have waited for this one. */
function admitAfter(ledgers: Ledgers, request: HttpRequest): void {
  const unblocked = [...ledgers.waiting.keys()].filter(
    (next) => mayShareNode(request, next.request) || mayShareProvider(request, next.request),
  );
  // The time limit of a spec's later step is already running.
  for (const next of unblocked) if (next.request.step?.isFollowUp) admit(ledgers, next);
  for (const next of unblocked) admit(ledgers, next);
}

/** Waits until the nodes are free for a request, and enters it into its ledger. `end` removes it again. */
export function takeTurn(ledgers: Ledgers, request: HttpRequest, isAlone: boolean): Promise<{ readonly turn: Turn; end(): void }> {
  const turn: Turn = { request, isAlone, isExclusive: isAlone || isExpensive(request) };
  const { active } = ledgers.of(request);
  const yieldTurn = (): void => {
    turn.isOverdue = true;
    admitAfter(ledgers, request);
  };
  return new Promise((resolve) => {
    ledgers.waiting.set(turn, () => {
      active.add(turn);
      if (turn.isExclusive) ledgers.exclusiveRequests.add(turn);
      const timer = turn.isExclusive ? undefined : setTimeout(yieldTurn, MAX_CHEAP_TURN_MS);
      const end = (): void => {
        clearTimeout(timer);
        if (request.chat !== undefined) ledgers.endedChatKinds.add(chatKindOf(request));
        active.delete(turn);
        ledgers.exclusiveRequests.delete(turn);
        admitAfter(ledgers, request);
      };
      resolve({ turn, end });
    });
    admit(ledgers, turn);
  });
}

/** Call this when a chat is sent, and the result when it has completed. */
export function timeModel({ needsTurnsAtModel, clock }: Ledgers, request: HttpRequest, limitMs: number): () => void {
  const [kind, sentMs] = [chatKindOf(request), clock.now()];
  const hadModelAlone = needsTurnsAtModel.get(kind) === true;
  return () => {
    const tookMs = clock.now() - sentMs;
    const allowedMs = request.chat?.lateAfterMs ?? request.step?.lateAfterMs ?? limitMs;
    // A late chat of a route is repeated, so that route needs no margin.
    const safeMs = request.chat?.lateAfterMs ?? allowedMs / MIN_CALLS_WITHIN_LIMIT;
    if (request.chat?.atOnce || tookMs < Math.max(SLOW_CHAT_MS, safeMs) || needsTurnsAtModel.get(kind) === false) return;
    // Taking turns does not help a model that is late even alone.
    needsTurnsAtModel.set(kind, !(hadModelAlone && tookMs > allowedMs));
  };
}
