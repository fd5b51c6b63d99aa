/** Decides how long a node may wait for a hanging provider. Released nodes wait in real time, and fake nodes skip the wait. */
import { setTimeout as sleep } from 'node:timers/promises';
import { omit, sum } from 'es-toolkit';
import { z } from 'zod';
import { upstreamNameOf } from '../../components/providers/upstream-hosts.js';
import { send } from '../../support/send.js';
import type { LabSpec } from '../../topology/spec.js';
import type { Lane } from './lane.js';
import type { Outcome } from './report.js';

const DEFAULT_HANG_MS = 3000;
/** A node gets this long to act on its time-out. */
const MARGIN_MS = 3000;
const POLL_MS = { fake: 5, real: 50 };
const skipSchema = z.object({ isWaiting: z.boolean() });

/** The wait outlasts the time-out of the provider's type, so that a node which gives up by itself gets to try its spare. */
export function waitMsFor(lab: LabSpec, upstream: string, hangMs = DEFAULT_HANG_MS): number {
  const timeouts = lab.providers.flatMap(({ id, timeoutSeconds }) => (upstreamNameOf(lab, id) === upstream && timeoutSeconds) || []);
  return Math.max(hangMs, ...timeouts.map((seconds) => seconds * 1000 + MARGIN_MS));
}

function skippedWait(lane: Lane, upstream: string, ms: number): () => Promise<boolean> {
  const json = { hosts: lane.hostsOf(upstream), ms };
  return async () => {
    const replies = await Promise.all(lane.parts.nodes.map(({ url }) => send(`${url}/fake/skip-wait`, { json })));
    return replies.some(({ text }) => skipSchema.parse(JSON.parse(text)).isWaiting);
  };
}

/** The time counts from the node's last request to any provider, so it is the limit for one attempt. */
function realWait(connections: () => ReadonlyMap<string, number>, ms: number): () => Promise<boolean> {
  let last = { count: 0, at: 0 };
  return async () => {
    const count = sum([...connections().values()]);
    if (count > last.count) last = { count, at: performance.now() };
    return performance.now() - last.at >= ms;
  };
}

/** Runs a spec while a provider accepts connections and responds to nothing. A slow machine cannot fail a chat that never calls it. */
export async function whileHanging(lane: Lane, upstream: string, run: () => Promise<Outcome>): Promise<Outcome> {
  const { lab, plan } = lane.drill;
  const waitMs = waitMsFor(lab.spec, upstream, plan.options.hangMs);
  const connections = lane.watchConnections();
  const hasWaitedTooLong = lab.nodeKind === 'fake' ? skippedWait(lane, upstream, waitMs) : realWait(connections, waitMs);
  const wires = lane.wiresTo(upstream);
  for (const wire of wires) wire.blackhole();
  const running = run();
  try {
    do {
      const outcome = await Promise.race([running, sleep(POLL_MS[lab.nodeKind], undefined)]);
      if (outcome !== undefined) return outcome;
    } while (!(connections().has(upstream) && (await hasWaitedTooLong())));
  } finally {
    // Only a response frees the node for the next chat.
    await Promise.all(wires.map((wire) => wire.revert()));
  }
  const reason = `no answer ${waitMs / 1000} s after the provider received a request`;
  return { ...omit(await running, ['httpStatus', 'latencyMs', 'servedBy']), status: 'fail', failure: 'no-answer', reason };
}
