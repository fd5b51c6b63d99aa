import {
  DENIED_MODEL,
  defineFault,
  deleteProviderLocks,
  expectedFinding,
  hasQuirk,
  need,
  needs,
  providerOf,
  releasesWith,
  sendUniqueChat,
  splitNodeProviderTarget,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

const ROTATION = 'lab-denied';

const [FIRST_LOCKING_RELEASE] = releasesWith('denial-locks-provider');

const nodesCanLock = need((labSpec) => hasQuirk(labSpec, 'denial-locks-provider'), {
  why: `nodes before AISBF ${FIRST_LOCKING_RELEASE} lock no provider`,
  advice: `use the release ${FIRST_LOCKING_RELEASE}`,
});

/**
 * One 403 through a rotation locks the provider on that node. The lab lets the node meet it in a rotation of its own, so that no other
 * chat is denied. That rotation is gone after the next restart, which the lock outlasts.
 */
export const nodeLockedProvider = defineFault({
  id: 'node-locked-provider',
  title: 'a node has locked a provider after one 403',
  similarToFault: 'node-disabled-provider',
  worksOnRealNodes: true,
  targetKind: 'node/provider',
  requires: [nodesCanLock, needs.workingTargetProvider],
  nodesToRestart: (_labSpec, target) => [splitNodeProviderTarget(target).node],
  async injectAfterNodesStart({ lab, target }) {
    const { node: nodeId, provider } = splitNodeProviderTarget(target);
    const node = lab.node(nodeId);
    const rotation = { model_name: ROTATION, providers: [{ provider_id: provider, models: [{ name: DENIED_MODEL, weight: 1 }] }] };
    node.setup.put(ROTATION, (setup) => ({ ...setup, rotations: { ...setup.rotations, [ROTATION]: rotation } }));
    try {
      await node.restart();
      await sendUniqueChat(lab, node, { model: `rotation/${ROTATION}` });
    } finally {
      node.setup.drop(ROTATION);
    }
    await node.restart();
  },
  revert: ({ lab, target }) => deleteProviderLocks(lab.node(splitNodeProviderTarget(target).node)),
  async proveActive({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    const response = await sendUniqueChat(lab, lab.node(node), { model: `${provider}/${providerOf(lab.spec, provider).model}` });
    return { isActive: response.status === 424, observed: `a chat over ${provider} gets ${summarizeReply(response)} from ${node}` };
  },
  expectedDiagnosis(labSpec, target) {
    const { node, provider } = splitNodeProviderTarget(target);
    return expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'provider',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, node), suspect.provider(provider)],
    });
  },
});
