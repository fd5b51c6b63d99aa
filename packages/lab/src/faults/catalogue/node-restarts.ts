import { setTimeout as pause } from 'node:timers/promises';
import { acceptsConnections, defineFault, expectedFinding, type LabNode, suspect, symptoms } from '../toolkit.js';

const POLL_INTERVAL_MS = 100;

interface RestartLoop {
  readonly stop: AbortController;
  /** Resolves when the loop has ended. It is set when the loop starts. */
  ended?: Promise<void>;
}

async function runRestartLoop(node: LabNode, upMs: number, downMs: number, signal: AbortSignal): Promise<void> {
  const { wires } = node;
  const wait = (ms: number): Promise<unknown> => pause(ms, undefined, { signal, ref: false }).catch(() => undefined);
  while (!signal.aborted) {
    await wait(upMs);
    if (signal.aborted) return;
    await Promise.all([wires.client.refuse(), wires.balancer.refuse()]);
    await wait(downMs);
    await Promise.all([wires.client.revert(), wires.balancer.revert()]);
  }
}

/** Only the node's wires close; its process keeps running. */
export const nodeRestarts = defineFault<RestartLoop>({
  id: 'node-restarts',
  title: 'a node restarts repeatedly',
  worksOnRealNodes: true,
  targetKind: 'node',
  // The seconds for which the node is up, and then down, in each cycle.
  randomParameters: { up: { min: 2, max: 8 }, down: { min: 1, max: 4 } },
  injectBeforeNodesStart: async () => ({ stop: new AbortController() }),
  // The loop must not start earlier, because the lab's start-up waits for every node.
  async injectAfterNodesStart({ lab, target, parameter }, loop) {
    if (loop !== undefined)
      loop.ended = runRestartLoop(lab.node(target), parameter('up') * 1000, parameter('down') * 1000, loop.stop.signal);
  },
  async revert(_context, loop) {
    loop?.stop.abort();
    await loop?.ended;
  },
  async proveActive({ lab, target, parameter }) {
    const { own, wires } = lab.node(target);
    const cycleMs = 1000 * (parameter('up') + parameter('down'));
    const deadline = Date.now() + 2 * cycleMs;
    // Whether the port was open, with one entry for each change. A full cycle has 3 entries, e.g. open, closed, open.
    const portHistory: boolean[] = [];
    const hasSeenFullCycle = (): boolean => portHistory.length >= 3;
    while (Date.now() < deadline && !hasSeenFullCycle()) {
      const isOpen = await acceptsConnections({ host: '127.0.0.1', port: wires.client.port });
      if (portHistory.at(-1) !== isOpen) portHistory.push(isOpen);
      await pause(POLL_INTERVAL_MS);
    }
    const isRunning = await acceptsConnections(own);
    return {
      isActive: isRunning && portHistory.length > 1,
      observed: `the clients' port is ${portHistory.map((isOpen) => (isOpen ? 'open' : 'closed')).join(', then ')}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
