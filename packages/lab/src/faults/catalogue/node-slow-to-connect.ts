import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  measureRootLatencyMs,
  nodeUrls,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

/** A server that resolves its clients' names behaves like this. To allow for noise, the proof requires only half the delay. */
export const nodeSlowToConnect = defineFault({
  id: 'node-slow-to-connect',
  title: 'a node delays the first request on each new connection',
  worksOnRealNodes: true,
  targetKind: 'node',
  slowToDiagnose: true,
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
