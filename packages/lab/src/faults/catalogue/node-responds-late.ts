import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedWarning,
  measureRootLatencyMs,
  nodeUrls,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

/** To allow for noise, the proof requires a difference of only half the delay. */
export const nodeRespondsLate = defineFault({
  id: 'node-responds-late',
  title: 'a node responds much later than the others, within all limits',
  worksOnRealNodes: true,
  targetKind: 'node',
  randomParameters: { ms: { min: 230, max: 920 } },
  // The diagnosis needs a second node to compare the latency with.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target, parameter }) => addNodeProxy(lab, target, { kind: 'delay', ms: Math.round(parameter('ms')) }),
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
    expectedWarning({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
