import { addBalancerProxy, defineFault, expectedFinding, removeBalancerProxy, send, suspect } from '../toolkit.js';

export const balancerRejectsEveryone = defineFault({
  id: 'balancer-rejects-everyone',
  title: 'the balancer demands a login that no client has',
  worksOnRealNodes: true,
  targetKind: 'none',
  injectBeforeNodesStart: ({ lab }) => addBalancerProxy(lab, { kind: 'reject', status: 401 }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  async proveActive({ lab }, proxy) {
    const statusWithoutProxy = (await send(`${lab.balancer.url}/`)).status;
    const statusWithProxy = proxy === undefined ? statusWithoutProxy : (await send(`${proxy.url}/`)).status;
    return {
      isActive: statusWithProxy === 401 && statusWithoutProxy === 200,
      observed: `GET / gets ${statusWithProxy} at the entry, and ${statusWithoutProxy} without that proxy`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
