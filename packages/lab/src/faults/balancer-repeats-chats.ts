import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { repeatingHop } from '../net/repeating-hop.js';
import { send } from '../send.js';
import type { LabSpec, SpecIdentity } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';

/** The user whose provider is counted at. */
const ownerIn = ({ identities }: LabSpec): SpecIdentity | undefined =>
  identities.find(({ own, harness }) => own !== undefined && harness !== true);

/** Users' own providers: a chat over them takes longer than the balancer waits. */
const ownProviders = ({ identities }: LabSpec): readonly string[] => identities.flatMap(({ own }) => own?.id ?? []);

/** So much longer than the balancer waits, also where this machine is busy. */
const MARGIN_MS = 700;
const SETTLED_MS = 2000;

/** How often the provider of a user was asked for one chat sent there. */
async function callsOfOneChat(lab: Lab, url: string): Promise<number> {
  const user = ownerIn(lab.spec);
  const [id, provider] = [user?.id ?? '', user?.own?.id ?? ''];
  const before = await lab.upstreams.count(provider);
  await send(`${url}/api/u/${user?.username ?? ''}/chat/completions`, {
    token: lab.token(id),
    json: { model: `user-provider/${provider}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
  // The client has its response, and the second node may still be on its way to the provider.
  await sleep(SETTLED_MS);
  return (await lab.upstreams.count(provider)) - before;
}

/** The balancer sends a request that is not answered in time to a second node, also where it is a completion. */
export const balancerRepeatsChats = defineFault({
  id: 'balancer-repeats-chats',
  title: 'the balancer sends a slow chat to a second node as well',
  released: true,
  engine: 'native',
  at: 'none',
  isPossible: (spec) => ownerIn(spec) !== undefined,
  ranges: { afterMs: [100, 800] },
  async started({ lab, drawn }) {
    const afterMs = drawn('afterMs');
    for (const name of ownProviders(lab.spec)) await lab.upstreams.behave(name, { kind: 'slow', ms: Math.round(afterMs) + MARGIN_MS });
    lab.balancer.interpose(repeatingHop(afterMs));
  },
  async undo({ lab }) {
    lab.balancer.interpose(undefined);
    for (const name of ownProviders(lab.spec)) await lab.upstreams.behave(name, { kind: 'answer' });
  },
  async prove({ lab }) {
    const [first] = lab.nodes;
    const direct = first === undefined ? 0 : await callsOfOneChat(lab, first.url);
    const through = await callsOfOneChat(lab, lab.balancer.url);
    return {
      inForce: direct === 1 && through === 2,
      seen: `one chat asks its provider ${direct} times directly, and ${through} times through the balancer`,
    };
  },
  expect: () => expected(null, 'balancer', 'infrastructure', suspect.balancer),
});
