import { setTimeout as sleep } from 'node:timers/promises';
import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedWarning, suspect } from './expect.js';
import { measureRootLatencyMs } from './observe/reply.js';

const PAUSE_PERIOD_MS = 5000;
const POLL_INTERVAL_MS = 100;

/**
 * Fault: a node pauses periodically, as in a container that is starved of CPU. A proxy in front of it holds requests during each pause.
 * The proof times `GET /` for one whole period and expects both a fast and a slow response, using the node's own port as the baseline.
 */
export const nodePauses = defineFault({
  id: 'node-pauses',
  title: 'a node pauses briefly every five seconds',
  released: true,
  at: 'node',
  ranges: { ms: [800, 3200] },
  // With only 1 node, the diagnosis could not distinguish the node from the network.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target, drawn }) =>
    addNodeProxy(lab, target, { kind: 'pause', ms: Math.round(drawn('ms')), everyMs: PAUSE_PERIOD_MS }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target, drawn }) {
    const { own, url } = lab.node(target);
    let slowestMs = 0;
    let fastestMs = Number.POSITIVE_INFINITY;
    let slowestDirectMs = 0;
    for (const startMs = performance.now(); performance.now() - startMs < PAUSE_PERIOD_MS; ) {
      const proxiedMs = await measureRootLatencyMs(url);
      const directMs = await measureRootLatencyMs(`http://${own.host}:${own.port}`);
      slowestMs = Math.max(slowestMs, proxiedMs);
      fastestMs = Math.min(fastestMs, proxiedMs);
      slowestDirectMs = Math.max(slowestDirectMs, directMs);
      await sleep(POLL_INTERVAL_MS);
    }
    return {
      inForce: slowestMs - slowestDirectMs >= 0.5 * drawn('ms') && fastestMs < 0.5 * drawn('ms'),
      seen: `GET / takes ${fastestMs} to ${slowestMs} ms on the clients' port within five seconds, and ${slowestDirectMs} ms at most on its own`,
    };
  },
  expect: (spec, target) => expectedWarning(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
