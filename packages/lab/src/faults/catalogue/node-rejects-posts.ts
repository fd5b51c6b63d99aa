import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  nodeUrls,
  removeNodeProxy,
  send,
  suspect,
  symptoms,
} from '../toolkit.js';

const METHOD = 'POST';

export const nodeRejectsPosts = defineFault({
  id: 'node-rejects-posts',
  title: 'a proxy in front of one node rejects every POST request',
  worksOnRealNodes: true,
  targetKind: 'node',
  // With only 1 node, this would look like a fault of the whole cluster.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target }) => addNodeProxy(lab, target, { kind: 'reject', status: 503, method: METHOD }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const post = async (base: string): Promise<number> => (await send(`${base}/dashboard/login`, { form: {} })).status;
    const proxiedStatus = await post(proxiedUrl);
    const directStatus = await post(directUrl);
    const getStatus = (await send(`${proxiedUrl}/`)).status;
    return {
      isActive: proxiedStatus === 503 && directStatus !== 503 && getStatus === 200,
      observed: `a POST gets ${proxiedStatus} on the clients' port and ${directStatus} on its own; GET / gets ${getStatus}`,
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
