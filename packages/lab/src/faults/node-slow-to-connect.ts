import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  measureRootLatencyMs,
  nodeUrls,
  removeNodeProxy,
  suspect,
} from './toolkit.js';

/**
 * Fault: the first response on each connection is late, as when a server resolves its clients' names. A proxy in front of the node adds the
 * delay. The proof times `GET /` through the proxy and on the node's own port. To allow for noise, it requires a difference of only half
 * the delay.
 */
export const nodeSlowToConnect = defineFault({
  id: 'node-slow-to-connect',
  title: 'a node delays the first request on each new connection',
  worksOnRealNodes: true,
  targetKind: 'node',
  slowToDiagnose: true,
  // `ms` is the delay of the first request.
  randomParameters: { ms: { min: 1300, max: 5200 } },
  // The diagnosis needs a second node to compare the latency with.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target, parameter }) =>
    addNodeProxy(lab, target, { kind: 'delay', ms: Math.round(parameter('ms')), onlyFirst: true }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target, parameter }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const proxiedMs = await measureRootLatencyMs(proxiedUrl);
    const directMs = await measureRootLatencyMs(directUrl);
    return {
      isActive: proxiedMs - directMs >= 0.5 * parameter('ms'),
      observed: `GET / takes ${proxiedMs} ms on the clients' port and ${directMs} ms on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
