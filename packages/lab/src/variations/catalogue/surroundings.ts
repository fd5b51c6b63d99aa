import { LOOPBACK } from 'fake-aisbf/net';
import { startTcpFaultProxy, type TcpFaultProxy } from '../../components/net/wire.js';
import { sendUniqueChat } from '../../faults/observe/chat.js';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { providerOf } from '../../topology/spec.js';
import { sendAsApplication } from '../proofs/application.js';
import type { VariationContext, VariationGroup, VariationProof } from '../variation.js';

/** The round trip to another continent. */
const FAR_MS = 300;

function addDelay(context: VariationContext, wires: readonly TcpFaultProxy[], delayMs = context.chosenValue('delayMs')): void {
  for (const wire of wires) {
    wire.delay(delayMs);
    context.onRevert(() => wire.revert());
  }
}

const wiresTo = (nodes: readonly LabNode[]): readonly TcpFaultProxy[] => nodes.flatMap(({ wires }) => [wires.client, wires.balancer]);

/** The nodes keep their own, short links to the stores. */
async function delayStoresForChecker(context: VariationContext): Promise<void> {
  const { lab, onRevert } = context;
  for (const store of ['mysql', 'redis'] as const) {
    const wire = await startTcpFaultProxy({ name: `checker to ${store}`, to: lab[store].endpoint });
    onRevert(() => wire.close());
    addDelay(context, [wire], FAR_MS);
    lab.internals.storeAddresses.put(wire.name, (addresses) => ({ ...addresses, [store]: { host: LOOPBACK, port: wire.port } }));
    onRevert(() => lab.internals.storeAddresses.drop(wire.name));
  }
}

/** Timers may fire a little early. */
const TOLERANCE_MS = 2;
const MAX_TRIES = 10;

/** Returns a proof that every one of several requests takes the delay. A busy machine delays some requests too, but not all. */
const alwaysTakesDelay = (request: (lab: Lab) => Promise<unknown>, fixedDelayMs?: number): VariationProof => ({
  async run({ lab, chosenValue }) {
    const delayMs = fixedDelayMs ?? chosenValue('delayMs');
    for (let tries = 0; tries < MAX_TRIES; tries += 1) {
      const startMs = performance.now();
      await request(lab);
      const ms = performance.now() - startMs;
      if (ms < delayMs - TOLERANCE_MS) return { inForce: false, seen: `one took ${Math.round(ms)} ms` };
    }
    return { inForce: true, seen: `each of ${MAX_TRIES} took ${delayMs} ms or more` };
  },
});

const callFirstNode = (lab: Lab) => sendAsApplication(lab.node('aisbf-1'), '/');

const firstNodeIsDelayed = alwaysTakesDelay(callFirstNode);

export const surroundings: VariationGroup = {
  title: 'Distance and load',
  variations: [
    {
      id: 'far-cluster',
      title: 'the nodes, MySQL and Redis are on another continent, with round trips of 300 ms',
      async apply(context) {
        addDelay(context, wiresTo(context.lab.nodes), FAR_MS);
        await delayStoresForChecker(context);
      },
      proof: alwaysTakesDelay(callFirstNode, FAR_MS),
    },
    {
      id: 'node-in-another-region',
      title: 'the first node is in another region',
      ranges: { delayMs: [25, 100] },
      apply: (context) => addDelay(context, wiresTo(context.lab.nodes.slice(0, 1))),
      proof: firstNodeIsDelayed,
    },
    {
      id: 'busy-then-calm',
      title: 'every response is late for the first seconds, as on a busy machine',
      ranges: { delayMs: [200, 800], seconds: [2, 8] },
      excludes: ['node-slow'],
      apply(context) {
        const wires = wiresTo(context.lab.nodes);
        addDelay(context, wires);
        // The proof still needs the delay, so the delay is removed only some seconds after the proof.
        context.afterProof(() => {
          const timer = setTimeout(() => {
            for (const wire of wires) wire.delay(0);
          }, 1000 * context.chosenValue('seconds')).unref();
          context.onRevert(() => clearTimeout(timer));
        });
      },
      proof: firstNodeIsDelayed,
    },
    {
      id: 'one-slower-provider',
      title: "one provider is slower than the others, within the routes' limits",
      ranges: { delayMs: [150, 600] },
      apply(context) {
        const { host } = providerOf(context.lab.spec, 'alpha');
        const wiresToProvider = context.lab.nodes.map(({ egress }) => egress.wire(host));
        addDelay(context, wiresToProvider);
      },
      proof: alwaysTakesDelay((lab) => sendUniqueChat(lab, lab.balancer)),
    },
  ],
};
