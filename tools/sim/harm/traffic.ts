import { now, until } from '../clock.js';
import { randomOf } from '../world/draw.js';
import { GLOBAL_TOKEN } from '../world/nodes.js';
import { BALANCER_PORT } from '../world/world.js';
import { converse } from './agents.js';
import { type Application, isRoute, nodeIdsOf, QUESTION } from './scenario.js';
import type { SharedCluster } from './shared-cluster.js';

/** Each member of a route gets three turns. With fewer, the gate would be blamed for a cooldown that the application soon starts anyway. */
const LATER_REQUESTS_PER_NODE = { route: 12, direct: 2 };
const HEADERS = { authorization: `Bearer ${GLOBAL_TOKEN}`, 'content-type': 'application/json' };

function senderOf(cluster: SharedCluster, { model, asksLikeSpecs, isAgent, nodes }: Application, index: number): () => Promise<unknown> {
  const ports = nodeIdsOf(cluster.scenario).flatMap((id, at) => ((nodes?.includes(id) ?? true) ? [BALANCER_PORT + at + 1] : []));
  let sent = 0;
  const send = (fields: object) => {
    const port = ports[sent++ % ports.length] ?? BALANCER_PORT;
    const body = JSON.stringify({ model, ...fields });
    return cluster.send({ port, method: 'POST', path: '/api/v1/chat/completions', headers: HEADERS, body }, index);
  };
  return () => {
    const content = `${asksLikeSpecs ? QUESTION : 'Are you open?'} Customer ${index}-${sent + 1}.`;
    if (!isAgent) return send({ messages: [{ role: 'user', content }] });
    return converse(content, async (fields) => (await send(fields))?.text ?? '');
  };
}

/** Sends the applications' requests until the gate has ended, and then some more, one at a time. Their times do not depend on the gate's requests. */
export async function sendTraffic(cluster: SharedCluster, gate: Promise<unknown>): Promise<void> {
  const { applications = [], applicationsWaitMs, seed = 0 } = cluster.scenario;
  const senders = applications.map((application, index) => ({ ...application, send: senderOf(cluster, application, index) }));
  const requests: Promise<unknown>[] = [];
  let endMs = Number.POSITIVE_INFINITY;
  const loops = senders.map(async ({ everyMs, isSteady, send }, index) => {
    const random = randomOf(seed, 2 + index);
    while (everyMs !== undefined && now() <= endMs) {
      requests.push(send());
      await until(now() + 1 + (isSteady ? everyMs : 2 * everyMs * random()));
    }
  });
  await gate.finally(() => {
    endMs = now();
  });
  await Promise.all(loops);
  await Promise.all(requests);
  if (applicationsWaitMs !== undefined) await until(now() + applicationsWaitMs);
  for (const { send, model, isSteady, everyMs = 0, nodes = nodeIdsOf(cluster.scenario) } of senders) {
    const total = nodes.length * LATER_REQUESTS_PER_NODE[isRoute(model) ? 'route' : 'direct'];
    for (let count = 0; count < total; count++) {
      await send();
      if (isSteady) await until(now() + everyMs);
    }
  }
}
