import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { repeatingHop } from '../net/repeating-hop.js';
import { send } from '../send.js';
import type { LabSpec, SpecIdentity } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';

/** Returns a user who owns a provider (`own`) and is not the dedicated test user (`harness`). The proof counts calls to that provider. */
const findProviderOwner = ({ identities }: LabSpec): SpecIdentity | undefined =>
  identities.find(({ own, harness }) => own !== undefined && harness !== true);

/** Returns the ids of the providers that users own. The fault slows these down. */
const userProviderIds = ({ identities }: LabSpec): readonly string[] => identities.flatMap(({ own }) => own?.id ?? []);

/** The providers take this much longer than the balancer waits, which is enough on a busy machine too. */
const MARGIN_MS = 700;
const SETTLE_MS = 2000;

/** Sends 1 chat to `url` and returns how many calls the user's provider received. */
async function countProviderCalls(lab: Lab, url: string): Promise<number> {
  const user = findProviderOwner(lab.spec);
  const [id, provider] = [user?.id ?? '', user?.own?.id ?? ''];
  const before = await lab.upstreams.count(provider);
  await send(`${url}/api/u/${user?.username ?? ''}/chat/completions`, {
    token: lab.token(id),
    json: { model: `user-provider/${provider}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
  // The client has its response, but the second node may not have called the provider yet.
  await sleep(SETTLE_MS);
  return (await lab.upstreams.count(provider)) - before;
}

/**
 * Fault: the balancer retries a request on a second node if the first has not responded after `afterMs`, even a chat completion. The lab
 * adds that retry to its balancer and slows providers down. The proof shows that 1 chat calls its provider twice through the balancer.
 */
export const balancerRepeatsChats = defineFault({
  id: 'balancer-repeats-chats',
  title: 'the balancer sends a slow chat to a second node as well',
  released: true,
  engine: 'native',
  at: 'none',
  isPossible: (spec) => findProviderOwner(spec) !== undefined,
  ranges: { afterMs: [100, 800] },
  async started({ lab, drawn }) {
    const afterMs = drawn('afterMs');
    for (const name of userProviderIds(lab.spec)) await lab.upstreams.behave(name, { kind: 'slow', ms: Math.round(afterMs) + MARGIN_MS });
    lab.balancer.interpose(repeatingHop(afterMs));
  },
  async undo({ lab }) {
    lab.balancer.interpose(undefined);
    for (const name of userProviderIds(lab.spec)) await lab.upstreams.behave(name, { kind: 'answer' });
  },
  async prove({ lab }) {
    const [first] = lab.nodes;
    const directCalls = first === undefined ? 0 : await countProviderCalls(lab, first.url);
    const balancerCalls = await countProviderCalls(lab, lab.balancer.url);
    return {
      inForce: directCalls === 1 && balancerCalls === 2,
      seen: `one chat calls its provider ${directCalls} times directly, and ${balancerCalls} times through the balancer`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
