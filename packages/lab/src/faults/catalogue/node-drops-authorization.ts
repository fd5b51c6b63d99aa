import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  labGlobalToken,
  needs,
  nodeUrls,
  removeNodeProxy,
  send,
  suspect,
  symptoms,
  tokenCheckPath,
} from '../toolkit.js';

export const nodeDropsAuthorization = defineFault({
  id: 'node-drops-authorization',
  title: 'a proxy in front of one node does not pass the Authorization header on',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.authentication],
  // With only 1 node, this would look like a fault of the whole cluster.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target }) => addNodeProxy(lab, target, { kind: 'drop', header: 'authorization' }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const statusAt = async (base: string): Promise<number> =>
      (await send(`${base}${tokenCheckPath(lab)}`, { token: labGlobalToken(lab) })).status;
    const proxiedStatus = await statusAt(proxiedUrl);
    const directStatus = await statusAt(directUrl);
    return {
      isActive: proxiedStatus === 401 && directStatus !== 401,
      observed: `a valid token gets ${proxiedStatus} on the clients' port and ${directStatus} on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
