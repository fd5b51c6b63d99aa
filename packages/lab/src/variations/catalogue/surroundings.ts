import { sendUniqueChat } from '../../faults/observe/chat.js';
import type { Lab } from '../../lab.js';
import type { LabNode } from '../../lab-parts.js';
import type { Wire } from '../../net/wire.js';
import { providerOf } from '../../spec/spec.js';
import { sendAsApplication } from '../proofs/application.js';
import type { Site, VariationGroup, VariationProof } from '../variation.js';

/** Adds the chosen `delayMs` to the lab's TCP proxies (`wires`) until the variation is reverted. */
function addDelay({ drawn, onRevert }: Site, wires: readonly Wire[]): void {
  for (const wire of wires) {
    wire.delay(drawn('delayMs'));
    onRevert(() => wire.revert());
  }
}

const linksTo = (nodes: readonly LabNode[]): readonly Wire[] => nodes.flatMap(({ wires }) => [wires.client, wires.balancer]);

/** Timers may fire a little early. */
const TOLERANCE_MS = 2;
const MAX_TRIES = 10;

/** Returns a proof that every one of several requests takes the delay. A busy machine delays some requests too, but not all. */
const alwaysTakesDelay = (requestName: string, request: (lab: Lab) => Promise<unknown>): VariationProof => ({
  text: `${requestName} never takes less than the delay`,
  async run({ lab, drawn }) {
    for (let tries = 0; tries < MAX_TRIES; tries += 1) {
      const startMs = performance.now();
      await request(lab);
      const ms = performance.now() - startMs;
      if (ms < drawn('delayMs') - TOLERANCE_MS) return { inForce: false, seen: `one took ${Math.round(ms)} ms` };
    }
    return { inForce: true, seen: `each of ${MAX_TRIES} took ${drawn('delayMs')} ms or more` };
  },
});

const firstNodeIsFar = alwaysTakesDelay('`GET /` of the first node', (lab) => sendAsApplication(lab.node('aisbf-1'), '/'));

/** Healthy clusters with extra latency from distance or load. The diagnosis must report nothing. See ../variation.ts for the fields. */
export const surroundings: VariationGroup = {
  title: 'Distance and load',
  variations: [
    {
      id: 'far-cluster',
      title: 'every node is far from here',
      unsteady: true,
      ranges: { delayMs: [30, 150] },
      apply: (site) => addDelay(site, linksTo(site.lab.nodes)),
      proof: firstNodeIsFar,
    },
    {
      id: 'node-in-another-region',
      title: 'the first node is in another region',
      unsteady: true,
      ranges: { delayMs: [25, 100] },
      apply: (site) => addDelay(site, linksTo(site.lab.nodes.slice(0, 1))),
      proof: firstNodeIsFar,
    },
    {
      id: 'busy-then-calm',
      title: 'every response is late for the first seconds, as on a busy machine',
      unsteady: true,
      ranges: { delayMs: [200, 800], seconds: [2, 8] },
      excludes: ['node-slow'],
      apply(site) {
        const links = linksTo(site.lab.nodes);
        addDelay(site, links);
        site.afterProof(() => {
          const timer = setTimeout(() => {
            for (const link of links) link.delay(0);
          }, 1000 * site.drawn('seconds')).unref();
          site.onRevert(() => clearTimeout(timer));
        });
      },
      proof: firstNodeIsFar,
    },
    {
      id: 'one-slower-provider',
      title: "one provider is slower than the others, within the routes' limits",
      unsteady: true,
      ranges: { delayMs: [150, 600] },
      apply: (site) =>
        addDelay(
          site,
          site.lab.nodes.map(({ egress }) => egress.wire(providerOf(site.lab.spec, 'alpha').host)),
        ),
      proof: alwaysTakesDelay('a chat over it', (lab) => sendUniqueChat(lab, lab.balancer)),
    },
  ],
};
