import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  countProviderCalls,
  defineFault,
  duplicatingMiddleware,
  expectedFinding,
  isApiUser,
  type Lab,
  type LabSpec,
  need,
  needs,
  removeBalancerMiddleware,
  restoreProvider,
  type SpecIdentity,
  send,
  setBalancerMiddleware,
  setProviderBehaviour,
  suspect,
} from '../toolkit.js';

const findProviderOwner = ({ identities }: LabSpec): SpecIdentity | undefined =>
  identities.find((identity) => isApiUser(identity) && identity.own !== undefined && identity.harness !== true);

const providerOfUser = need((labSpec) => findProviderOwner(labSpec) !== undefined, {
  why: 'the lab has no user with a provider of their own',
  advice: 'add a route to a user-provider',
});

const privateProviderIds = ({ identities }: LabSpec): readonly string[] =>
  identities.map((identity) => identity.own?.id).filter((id) => id !== undefined);

/** The providers take this much longer than the balancer waits, which is enough on a busy machine too. */
const MARGIN_MS = 700;
/** After a chat, the proof waits this long for a late second call to the provider. */
const LATE_CALL_WAIT_MS = 2000;

async function countCallsCausedByChat(lab: Lab, url: string): Promise<number> {
  const user = findProviderOwner(lab.spec);
  const userId = user?.id ?? '';
  const privateProvider = user?.own;
  const provider = privateProvider?.id ?? '';
  const callsBefore = await countProviderCalls(lab, provider);
  await send(`${url}/api/u/${user?.username ?? ''}/chat/completions`, {
    token: lab.token(userId),
    json: { model: `user-provider/${provider}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
  // The client has its response, but the second node may not have called the provider yet.
  await sleep(LATE_CALL_WAIT_MS);
  return (await countProviderCalls(lab, provider)) - callsBefore;
}

export const balancerRepeatsChats = defineFault({
  id: 'balancer-repeats-chats',
  title: 'the balancer sends a slow chat to a second node as well',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  requires: [needs.tokenLookups, providerOfUser],
  randomParameters: { afterMs: { min: 100, max: 800 } },
  async injectAfterNodesStart({ lab, parameter }) {
    const afterMs = parameter('afterMs');
    for (const providerId of privateProviderIds(lab.spec))
      await setProviderBehaviour(lab, providerId, { kind: 'slow', ms: Math.round(afterMs) + MARGIN_MS });
    const retryingMiddleware = duplicatingMiddleware(afterMs);
    setBalancerMiddleware(lab, retryingMiddleware);
  },
  async revert({ lab }) {
    removeBalancerMiddleware(lab);
    for (const providerId of privateProviderIds(lab.spec)) await restoreProvider(lab, providerId);
  },
  async proveActive({ lab }) {
    const [firstNode] = lab.nodes;
    const directCalls = firstNode === undefined ? 0 : await countCallsCausedByChat(lab, firstNode.url);
    const balancerCalls = await countCallsCausedByChat(lab, lab.balancer.url);
    return {
      isActive: directCalls === 1 && balancerCalls === 2,
      observed: `one chat calls its provider ${directCalls} times directly, and ${balancerCalls} times through the balancer`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
