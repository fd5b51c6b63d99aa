import { setTimeout as sleep } from 'node:timers/promises';
import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedWarning,
  measureRootLatencyMs,
  nodeUrls,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

const PAUSE_PERIOD_MS = 5000;
const POLL_INTERVAL_MS = 100;

/** A node pauses periodically, as in a container that is starved of CPU. */
export const nodePauses = defineFault({
  id: 'node-pauses',
  title: 'a node pauses briefly every five seconds',
  worksOnRealNodes: true,
  targetKind: 'node',
  randomParameters: { ms: { min: 800, max: 3200 } },
  // With only 1 node, the diagnosis could not distinguish the node from the network.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target, parameter }) =>
    addNodeProxy(lab, target, { kind: 'pause', ms: parameter('ms'), everyMs: PAUSE_PERIOD_MS }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target, parameter }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    let slowestMs = 0;
    let fastestMs = Number.POSITIVE_INFINITY;
    let slowestDirectMs = 0;
    const startMs = performance.now();
    while (performance.now() - startMs < PAUSE_PERIOD_MS) {
      const proxiedMs = await measureRootLatencyMs(proxiedUrl);
      const directMs = await measureRootLatencyMs(directUrl);
      slowestMs = Math.max(slowestMs, proxiedMs);
      fastestMs = Math.min(fastestMs, proxiedMs);
      slowestDirectMs = Math.max(slowestDirectMs, directMs);
      await sleep(POLL_INTERVAL_MS);
    }
    // A request counts as slow if it waited for at least half of a pause.
    const thresholdMs = 0.5 * parameter('ms');
    return {
      isActive: slowestMs - slowestDirectMs >= thresholdMs && fastestMs < thresholdMs,
      observed: `GET / takes ${fastestMs} to ${slowestMs} ms on the clients' port within five seconds, and ${slowestDirectMs} ms at most on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
