import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  nodeUrls,
  PROVABLE_DELAYS,
  proveDelay,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

/** A server that resolves its clients' names behaves like this. */
export const nodeSlowToConnect = defineFault({
  id: 'node-slow-to-connect',
  title: 'a node delays the first request on each new connection',
  worksOnRealNodes: true,
  targetKind: 'node',
  slowToDiagnose: true,
  randomParameters: { ms: { min: 1300, max: 5200 } },
  allowedParameters: () => ({ ms: PROVABLE_DELAYS }),
  // The diagnosis needs a second node to compare the latency with.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target, parameter }) => addNodeProxy(lab, target, { kind: 'delay', ms: parameter('ms'), onlyFirst: true }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  proveActive({ lab, target, parameter }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    return proveDelay(proxiedUrl, directUrl, parameter('ms'));
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
