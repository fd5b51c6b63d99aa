import { once } from 'es-toolkit';
import { wasGivenUp } from '../../contracts/given-up.js';
import type { Outcome, SideProbe } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { isExpensive, SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { allowsOverlap } from '../scheduler/node-turns.js';
import { possibleTargetsOf } from '../scheduler/required-locks.js';
import type { Ledger, Ledgers } from './ledger.js';

// An AISBF node serves no other request while it waits for some types of provider (docs/internals/aisbf 12.B 11). The side probe, an
// unrecorded `GET /`, shows whether it does.

/**
 * Sends the side probe once the node has a free slot. Resolves to true if the node responded.
 * @param confirmStart is called just before sending; false cancels the side probe
 */
export type SendSideProbe = (node: string, confirmStart?: () => boolean) => Promise<boolean>;

/** A node alternates between the requests in its queue, so one quick response may have slipped in between them. */
const QUICK_RESPONSES_IN_ROW = 2;
/** This is half the default time-out of a read, which leaves the other half to the side probe. */
const HANGING_MS = 5000;

/** Sends the side probe if a chat becomes slow. */
function probeBesideChat(ledgers: Ledgers, send: SendSideProbe, request: HttpRequest): () => SideProbe | undefined {
  const { clock } = ledgers;
  let hasEnded = false;
  let probe: { readonly atMs: number; waitedMs?: number } | undefined;
  const begin = (): boolean => {
    if (!hasEnded) probe = { atMs: clock.now() };
    return !hasEnded;
  };
  const timer = setTimeout(async () => {
    const isAnswered = request.to.kind === 'node' && (await send(request.to.id, begin));
    if (probe === undefined) return;
    const waitedMs = clock.now() - probe.atMs;
    // A side probe that failed quickly proves nothing. One that timed out shows a blocked node.
    probe = isAnswered || waitedMs >= SLOW_CHAT_MS ? { ...probe, waitedMs } : undefined;
  }, SLOW_CHAT_MS);
  return () => {
    clearTimeout(timer);
    hasEnded = true;
    return probe && { atMs: probe.atMs, waitedMs: probe.waitedMs ?? clock.now() - probe.atMs };
  };
}

/** A request that hangs may wait for the balancer or for a node. Only a request to the nodes at the same time tells these apart. */
function probeBesideBalancer(ledgers: Ledgers, send: SendSideProbe): () => SideProbe | undefined {
  const { clock } = ledgers;
  const respondedMs = new Map<string, number>();
  let atMs: number | undefined;
  let hasEnded = false;
  const poll = async (node: Ledger): Promise<void> => {
    while (!hasEnded && !respondedMs.has(node.name)) {
      const sentMs = clock.now();
      node.sideProbe ??= send(node.name).then((isAnswered) => {
        node.sideProbe = undefined;
        return !isAnswered && clock.now() - sentMs >= SLOW_CHAT_MS;
      });
      if (!(await node.sideProbe)) respondedMs.set(node.name, clock.now());
    }
  };
  const timer = setTimeout(() => {
    atMs = clock.now();
    for (const node of ledgers.nodes) void poll(node);
  }, HANGING_MS);
  return () => {
    clearTimeout(timer);
    hasEnded = true;
    if (atMs === undefined) return undefined;
    const halfTimeMs = (atMs + clock.now()) / 2;
    const silentNodes = ledgers.nodes.map(({ name }) => name).filter((name) => (respondedMs.get(name) ?? Infinity) > halfTimeMs);
    return { atMs, waitedMs: clock.now() - atMs, silentNodes };
  };
}

/** Call the result when the request has ended. */
export function startSideProbe(ledgers: Ledgers, send: SendSideProbe, request: HttpRequest): (() => SideProbe | undefined) | undefined {
  if (request.to.kind === 'balancer') return probeBesideBalancer(ledgers, send);
  return request.chat && probeBesideChat(ledgers, send, request);
}

/** Polls a node until it has caught up. After abandoned work, any response shows that. */
async function pollUntilFree(ledgers: Ledgers, send: SendSideProbe, node: string, untilMs: number, abandoned?: HttpRequest): Promise<void> {
  const { clock } = ledgers;
  for (let quickResponses = 0; quickResponses < QUICK_RESPONSES_IN_ROW && clock.now() < untilMs; ) {
    const sentMs = clock.now();
    const isAnswered = await send(node);
    const waitedMs = clock.now() - sentMs;
    // A node that fails at once is down, not busy.
    if (isAnswered || waitedMs < SLOW_CHAT_MS) ledgers.of(node).stuckOn = undefined;
    if (abandoned ? ledgers.of(node).stuckOn === undefined : !isAnswered) return;
    quickResponses = isSlow(waitedMs, 'response') ? 0 : quickResponses + 1;
  }
}

/** Waiting does not help a node that is never quick, or has stopped responding. */
function isWorthWaitingFor({ seen }: Ledger): boolean {
  const sinceFailure = seen.slice(seen.findLastIndex(({ failure }) => failure !== undefined) + 1);
  return sinceFailure.some(({ waitedMs }) => !isSlow(waitedMs, 'responseOnBusyMachine'));
}

/**
 * The requests of applications pile up behind a long request of ours, and a node goes on with one that its client has given up.
 * Call this before the request is recorded. The next request then waits for its node, for as long once more at most.
 */
export function noteBacklog(ledgers: Ledgers, send: SendSideProbe, request: HttpRequest, outcome: Outcome, tookMs: number): void {
  if (!isExpensive(request) || request.to.kind === 'neighbour' || !isSlow(tookMs, 'chat')) return;
  const isAbandoned = wasGivenUp(request, outcome);
  if (!isAbandoned && !isSlow(tookMs, 'stalledResponse')) return;
  const untilMs = ledgers.clock.now() + tookMs;
  for (const node of possibleTargetsOf(request, ledgers.cluster)) {
    const ledger = ledgers.of(node);
    if (isAbandoned ? ledger.seen.at(-1)?.status === undefined : !isWorthWaitingFor(ledger)) continue;
    ledger.stuckOn = isAbandoned ? request : undefined;
    ledger.backlog = once(() => pollUntilFree(ledgers, send, node, untilMs, ledger.stuckOn));
  }
}

export async function waitForBacklog(ledgers: Ledgers, request: HttpRequest): Promise<void> {
  // The time limit of a spec's later step is already running.
  const letsApplicationsPass = isExpensive(request) && !allowsOverlap(ledgers) && !request.step?.isFollowUp;
  const backlogs = ledgers.sharing(request).flatMap(({ backlog, stuckOn }) => (stuckOn || letsApplicationsPass ? (backlog ?? []) : []));
  if (backlogs.length > 0) await Promise.all(backlogs.map((wait) => wait()));
}
