import { setTimeout as pause } from 'node:timers/promises';
import type { LabNode } from '../lab-parts.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { listens } from './observe/tcp.js';

const POLL_INTERVAL_MS = 100;

/** The background loop that opens and closes the node's ports until it is aborted. */
interface RestartLoop {
  readonly stop: AbortController;
  /** Resolves when the loop has ended. It is set when the loop starts. */
  ended?: Promise<void>;
}

async function runRestartLoop({ wires: { client, balancer } }: LabNode, upMs: number, downMs: number, signal: AbortSignal): Promise<void> {
  const wait = (ms: number): Promise<unknown> => pause(ms, undefined, { signal, ref: false }).catch(() => undefined);
  while (!signal.aborted) {
    await wait(upMs);
    if (signal.aborted) return;
    await Promise.all([client.refuse(), balancer.refuse()]);
    await wait(downMs);
    await Promise.all([client.revert(), balancer.revert()]);
  }
}

/**
 * Fault: a node is in a restart loop. The lab simulates it by closing the TCP proxies (`wires`) through which clients and the balancer
 * reach the node; the process keeps running. The proof polls the clients' port for up to 2 cycles and expects it to change between open
 * and closed.
 */
export const nodeRestarts = defineFault<RestartLoop>({
  id: 'node-restarts',
  title: 'a node restarts repeatedly',
  released: true,
  at: 'node',
  // Both ranges are in seconds.
  ranges: { up: [2, 8], down: [1, 4] },
  starting: async () => ({ stop: new AbortController() }),
  // The loop must not start earlier, because the lab's start-up waits for every node.
  async started({ lab, place: target, drawn }, state) {
    if (state !== undefined) state.ended = runRestartLoop(lab.node(target), drawn('up') * 1000, drawn('down') * 1000, state.stop.signal);
  },
  async undo(_, state) {
    state?.stop.abort();
    await state?.ended;
  },
  async prove({ lab, place: target, drawn }) {
    const { own, wires } = lab.node(target);
    const deadline = Date.now() + 2000 * (drawn('up') + drawn('down'));
    const states: boolean[] = [];
    const hasSeenFullCycle = (): boolean =>
      states.length > 1 && states.includes(true) && states.includes(false) && states.at(-1) === states[0];
    while (Date.now() < deadline && !hasSeenFullCycle()) {
      const isOpen = await listens({ host: '127.0.0.1', port: wires.client.port });
      if (states.at(-1) !== isOpen) states.push(isOpen);
      await pause(POLL_INTERVAL_MS);
    }
    const isRunning = await listens(own);
    return {
      inForce: isRunning && states.length > 1,
      seen: `the clients' port is ${states.map((isOpen) => (isOpen ? 'open' : 'closed')).join(', then ')}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
