import { now, until } from '../clock.js';
import { randomOf } from '../world/draw.js';
import { GLOBAL_TOKEN } from '../world/nodes.js';
import { BALANCER_PORT } from '../world/world.js';
import { type Application, nodeIdsOf, QUESTION } from './scenario.js';
import type { SharedCluster } from './shared-cluster.js';

/** This is enough for each of three members to have two turns. */
const LATER_REQUESTS_PER_NODE = 6;
const HEADERS = { authorization: `Bearer ${GLOBAL_TOKEN}`, 'content-type': 'application/json' };

function senderOf(cluster: SharedCluster, { model, asksLikeSpecs, nodes }: Application, index: number): () => Promise<unknown> {
  const ports = nodeIdsOf(cluster.scenario).flatMap((id, at) => ((nodes?.includes(id) ?? true) ? [BALANCER_PORT + at + 1] : []));
  let sent = 0;
  return () => {
    const port = ports[sent++ % ports.length] ?? BALANCER_PORT;
    const content = `${asksLikeSpecs ? QUESTION : 'Are you open?'} Customer ${index}-${sent}.`;
    const body = JSON.stringify({ model, messages: [{ role: 'user', content }] });
    return cluster.send({ port, method: 'POST', path: '/api/v1/chat/completions', headers: HEADERS, body }, index);
  };
}

/** Sends the applications' requests until the gate has ended, and then some more, one at a time. Their times do not depend on the gate's requests. */
export async function sendTraffic(cluster: SharedCluster, gate: Promise<unknown>): Promise<void> {
  const { applications = [], seed = 0 } = cluster.scenario;
  const senders = applications.map((application, index) => ({ ...application, send: senderOf(cluster, application, index) }));
  const requests: Promise<unknown>[] = [];
  let endMs = Number.POSITIVE_INFINITY;
  const loops = senders.map(async ({ everyMs, send }, index) => {
    const random = randomOf(seed, 2 + index);
    while (everyMs !== undefined && now() <= endMs) {
      requests.push(send());
      await until(now() + 1 + 2 * everyMs * random());
    }
  });
  await gate.finally(() => {
    endMs = now();
  });
  await Promise.all(loops);
  await Promise.all(requests);
  for (const { send, nodes = nodeIdsOf(cluster.scenario) } of senders)
    for (let count = 0; count < LATER_REQUESTS_PER_NODE * nodes.length; count++) await send();
}
