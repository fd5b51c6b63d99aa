import { once, takeRightWhile } from 'es-toolkit';
import { wasGivenUp } from '../../contracts/given-up.js';
import { possibleTargetsOf } from '../../engine/nodes.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { isExpensive } from '../../patterns/standstills.js';
import { allowsOverlap } from '../scheduler/node-turns.js';
import { gotResponse, type Ledger, type Ledgers } from './ledger.js';
import { type SendSideProbe, showsBlockedNode } from './side-probe.js';

// Lets a node catch up after an expensive request of ours: a chat, a model listing or a login, which can block its only event loop.
// A node can be behind for two reasons:
// - It is "stuck": it is still working on a request that we, or a gateway, stopped waiting for.
// - Our request has completed, but the requests of applications have piled up behind it.
// The run polls such a node with `GET /` (a side probe) before it sends more. A ledger is the run's log of its requests to one target.

/** A node alternates between the requests in its queue, so one quick response may have slipped in between them. */
const QUICK_RESPONSES_IN_ROW = 2;

/**
 * Decides whether a request that has just ended leaves its node behind, and if so notes that in the node's ledger. Call this before the
 * request is recorded there. The wait for the node lasts at most as long again as the request took.
 * @example `aisbf-1` was quick, and then took 6 s for a chat. The next chat waits until it responds quickly twice in a row, or for 6 s.
 */
export function noteBacklog(ledgers: Ledgers, send: SendSideProbe, request: HttpRequest, outcome: Outcome, tookMs: number): void {
  const goesToOtherCluster = request.to.kind === 'neighbour';
  if (!isExpensive(request) || goesToOtherCluster) return;
  const isAbandoned = wasGivenUp(request, outcome);
  // An abandoned request counts from 1 s (the threshold `chat`), and any other from 2 s.
  const tookLong = isSlow(tookMs, isAbandoned ? 'chat' : 'stalledResponse');
  if (!tookLong) return;
  const untilMs = ledgers.clock.now() + tookMs;
  for (const node of possibleTargetsOf(request, ledgers.cluster)) {
    const ledger = ledgers.of(node);
    // The wait ends when a stuck node responds at all, or any other node responds quickly. It is futile if the node did not do so before.
    const mayCatchUp = isAbandoned ? hasRespondedLast(ledger) : hasBeenQuickSinceLastFailure(ledger);
    if (!mayCatchUp) continue;
    ledger.stuckOn = isAbandoned ? request : undefined;
    // The first request that has to wait starts the polling, and all others share it.
    ledger.backlog = once(() => pollUntilCaughtUp(ledgers, send, ledger, untilMs));
  }
}

/** True if the node has responded to its last request, or to a poll since. */
function hasRespondedLast({ ended, pollRespondedMs = Number.NEGATIVE_INFINITY }: Ledger): boolean {
  const last = ended.at(-1);
  return last !== undefined && (last.status !== undefined || pollRespondedMs >= last.endMs);
}

/** True if some response since the last failure took less than 1 s. */
function hasBeenQuickSinceLastFailure({ ended }: Ledger): boolean {
  const sinceLastFailure = takeRightWhile(ended, gotResponse);
  return sinceLastFailure.some(({ waitedMs }) => !isSlow(waitedMs, 'responseOnBusyMachine'));
}

/**
 * Waits for the nodes that may serve a request. Every request waits for a stuck node. Only an expensive request waits for the applications'
 * requests to pass, because it would hold them up again.
 * @example After a completed chat of 6 s on `aisbf-1`, `GET /version` goes there at once, and the next chat waits.
 */
export async function waitForBacklog(ledgers: Ledgers, request: HttpRequest): Promise<void> {
  // Applications get no precedence if the user has asked for more concurrency, or if the time limit of a user's spec is already running.
  const continuesSpec = request.step?.isFollowUp === true;
  const isUrgent = allowsOverlap(ledgers) || continuesSpec;
  const letsApplicationsPass = isExpensive(request) && !isUrgent;
  const awaitedNodes = ledgers.sharingNodeWith(request).filter(({ stuckOn }) => stuckOn !== undefined || letsApplicationsPass);
  const backlogs = awaitedNodes.flatMap(({ backlog }) => backlog ?? []);
  if (backlogs.length > 0) await Promise.all(backlogs.map((wait) => wait()));
}

/** Polls a node until it has caught up, or until `untilMs`. */
async function pollUntilCaughtUp({ clock }: Ledgers, send: SendSideProbe, node: Ledger, untilMs: number): Promise<void> {
  const wasStuck = node.stuckOn !== undefined;
  let quickResponses = 0;
  while (quickResponses < QUICK_RESPONSES_IN_ROW && clock.now() < untilMs) {
    const sentMs = clock.now();
    const hasResponded = await send(node.name);
    const waitedMs = clock.now() - sentMs;
    if (hasResponded) node.pollRespondedMs = clock.now();
    if (!showsBlockedNode(hasResponded, waitedMs)) node.stuckOn = undefined;
    // A stuck node need only get free, however slowly it responds. Any other node is not polled again once it fails to respond.
    const stopsEarly = wasStuck ? node.stuckOn === undefined : !hasResponded;
    if (stopsEarly) return;
    quickResponses = isSlow(waitedMs, 'response') ? 0 : quickResponses + 1;
  }
}
