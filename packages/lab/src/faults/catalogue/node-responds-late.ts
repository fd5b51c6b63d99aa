import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedWarning,
  nodeUrls,
  PROVABLE_DELAYS,
  proveDelay,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

export const nodeRespondsLate = defineFault({
  id: 'node-responds-late',
  title: 'a node responds much later than the others, within all limits',
  worksOnRealNodes: true,
  targetKind: 'node',
  randomParameters: { ms: { min: 230, max: 920 } },
  allowedParameters: () => ({ ms: PROVABLE_DELAYS }),
  // The diagnosis needs a second node to compare the latency with.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target, parameter }) => addNodeProxy(lab, target, { kind: 'delay', ms: parameter('ms') }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  proveActive({ lab, target, parameter }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    return proveDelay(proxiedUrl, directUrl, parameter('ms'));
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
