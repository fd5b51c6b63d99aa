import type { SideProbe } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';
import type { Ledger, Ledgers } from './ledger.js';

// An AISBF node serves no other request while it waits for some types of provider (docs/internals/aisbf 12.B 11). A side probe shows
// whether that is happening. It is a `GET /` that is sent beside a slow request. It needs no store and no provider, so it is slow only if
// the whole node is blocked. A ledger is the run's log of its requests to one target.

/**
 * Sends the side probe once the node has a free slot. Resolves to true if the node responded.
 * @param confirmStart is called just before sending; false cancels the side probe
 */
export type SendSideProbe = (node: string, confirmStart?: () => boolean) => Promise<boolean>;

/** Call this when the slow request has ended. It returns the timing of the side probe, or undefined if there is none to report. */
type StopSideProbe = () => SideProbe | undefined;

/** A request through the balancer counts as hanging after this time. That leaves about half of its default time-out to the side probes. */
const HANGING_MS = 5000;

/** A side probe that fails within a second (`SLOW_CHAT_MS`) met a node that is down. One that fails later has waited for a blocked node. */
export const showsBlockedNode = (hasResponded: boolean, waitedMs: number): boolean => !hasResponded && waitedMs >= SLOW_CHAT_MS;

/** Starts a timer that sends side probes if the request becomes slow. Only chats and requests through the balancer get them. */
export function startSideProbe(ledgers: Ledgers, send: SendSideProbe, request: HttpRequest): StopSideProbe | undefined {
  if (request.to.kind === 'balancer') return probeBesideBalancer(ledgers, send);
  return request.chat === undefined ? undefined : probeBesideChat(ledgers, send, request);
}

/**
 * Measures whether a slow chat blocks its node. One side probe is sent when the chat has taken a second.
 * @example A chat on `aisbf-1` takes 6 s. The side probe reports a `waitedMs` of about 5000 if the node is blocked, and of a few ms if not.
 */
function probeBesideChat({ clock }: Ledgers, send: SendSideProbe, { to }: HttpRequest): StopSideProbe {
  let hasChatEnded = false;
  // This is undefined while there is nothing to report. It has no `waitedMs` while the side probe is in flight.
  let probe: { readonly atMs: number; readonly waitedMs?: number } | undefined;
  const confirmStart = (): boolean => {
    if (hasChatEnded) return false;
    probe = { atMs: clock.now() };
    return true;
  };
  const timer = setTimeout(async () => {
    // The node of another cluster is not probed.
    if (to.kind !== 'node') return;
    const hasResponded = await send(to.id, confirmStart);
    if (probe === undefined) return;
    const waitedMs = clock.now() - probe.atMs;
    const isNodeDown = !hasResponded && !showsBlockedNode(hasResponded, waitedMs);
    probe = isNodeDown ? undefined : { ...probe, waitedMs };
  }, SLOW_CHAT_MS);
  return () => {
    clearTimeout(timer);
    hasChatEnded = true;
    if (probe === undefined) return undefined;
    return { atMs: probe.atMs, waitedMs: probe.waitedMs ?? clock.now() - probe.atMs };
  };
}

/**
 * Finds out whether a request that hangs at the balancer waits for the balancer or for a node, by probing every node meanwhile. A node is
 * silent if it stays blocked for more than half of the time from then until the request ends.
 * @example A request hangs for 11 s, so the nodes are probed from second 5. Only `aisbf-2` has not responded by second 8: it is silent.
 */
function probeBesideBalancer(ledgers: Ledgers, send: SendSideProbe): StopSideProbe {
  const { clock } = ledgers;
  const unblockedAtMs = new Map<string, number>();
  let startedMs: number | undefined;
  let hasRequestEnded = false;
  const probeUntilUnblocked = async (node: Ledger): Promise<void> => {
    while (!hasRequestEnded && !unblockedAtMs.has(node.name)) {
      const isBlocked = await sharedSideProbe(ledgers, send, node);
      if (!isBlocked) unblockedAtMs.set(node.name, clock.now());
    }
  };
  const timer = setTimeout(() => {
    startedMs = clock.now();
    for (const node of ledgers.nodes) void probeUntilUnblocked(node);
  }, HANGING_MS);
  return () => {
    clearTimeout(timer);
    hasRequestEnded = true;
    if (startedMs === undefined) return undefined;
    const halfTimeMs = (startedMs + clock.now()) / 2;
    const wasSilent = (node: string): boolean => (unblockedAtMs.get(node) ?? Number.POSITIVE_INFINITY) > halfTimeMs;
    const silentNodes = ledgers.nodes.map(({ name }) => name).filter(wasSilent);
    return { atMs: startedMs, waitedMs: clock.now() - startedMs, silentNodes };
  };
}

/** Resolves to true if the node is blocked. All requests that hang at the same time share one pending side probe for each node. */
function sharedSideProbe({ clock }: Ledgers, send: SendSideProbe, node: Ledger): Promise<boolean> {
  const sentMs = clock.now();
  node.sideProbe ??= send(node.name).then((hasResponded) => {
    node.sideProbe = undefined;
    return showsBlockedNode(hasResponded, clock.now() - sentMs);
  });
  return node.sideProbe;
}
