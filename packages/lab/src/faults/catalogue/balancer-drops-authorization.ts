import { defineFault, expectedFinding, type Lab, labGlobalToken, needs, send, suspect, symptoms, tokenCheckPath } from '../toolkit.js';

const HEADER = 'Authorization';

async function statusWithValidToken(lab: Lab, url: string): Promise<number> {
  return (await send(`${url}${tokenCheckPath(lab)}`, { token: labGlobalToken(lab) })).status;
}

export const balancerDropsAuthorization = defineFault({
  id: 'balancer-drops-authorization',
  title: 'the balancer does not pass the Authorization header on',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.authentication],
  async injectBeforeNodesStart({ lab }) {
    lab.balancer.dropRequestHeader(HEADER);
  },
  async revert({ lab }) {
    const shouldDrop = false;
    lab.balancer.dropRequestHeader(HEADER, shouldDrop);
  },
  async proveActive({ lab }) {
    const directStatuses = await Promise.all(lab.nodes.map((node) => statusWithValidToken(lab, node.url)));
    const balancerStatuses: number[] = [];
    // The balancer uses round-robin, so 1 request for each upstream reaches every node.
    for (const _upstream of lab.balancer.upstreams.current()) balancerStatuses.push(await statusWithValidToken(lab, lab.balancer.url));
    const isRejectedThroughBalancer = balancerStatuses.length > 0 && balancerStatuses.every((status) => status === 401);
    return {
      isActive: !directStatuses.includes(401) && isRejectedThroughBalancer,
      observed: `a valid token gets ${directStatuses.join(', ')} directly, ${balancerStatuses.join(', ')} through the balancer`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer],
    }),
});
