import { probedNodes } from '../checks/core/nodes.js';
import { httpResponseOf } from '../contracts/http-response.js';
import type { RunView } from '../judge/run-view.js';

const UPSTREAM_HEADER_NAME = /(upstream|backend|served-by|node|pod)(-(addr|address|host|id|name|server))?$/;

/** Finds a response header that names several upstreams, which reveals a balancer. Its values must repeat, or it could be a request id. */
function findUpstreamHeader({ record }: RunView): string | undefined {
  const responses = record.observations.flatMap((observation) =>
    observation.question.kind === 'http' && observation.question.to.kind === 'node' && observation.question.chat === undefined
      ? (httpResponseOf(observation) ?? [])
      : [],
  );
  const names = new Set(responses.flatMap(({ headers }) => Object.keys(headers)));
  return [...names]
    .filter((name) => UPSTREAM_HEADER_NAME.test(name))
    .find((name) => {
      const values = responses.flatMap(({ headers }) => headers[name] ?? []);
      const distinctCount = new Set(values).size;
      return distinctCount > 1 && distinctCount * 2 <= values.length;
    });
}

/** A warning that the run tested only one address. */
export interface SingleNode {
  /** A few words for the first line of the report. */
  readonly label: string;
  readonly advice: string;
}

/** Returns a warning if the run probed only one node. Most cluster failures are differences between nodes, which such a run cannot find. */
export function singleNodeOf(view: RunView): SingleNode | undefined {
  const { cluster } = view.ctx;
  const [node, second] = probedNodes(cluster);
  if (node === undefined || second !== undefined) return undefined;
  if (cluster.nodes.length > 1) return { label: 'one node only', advice: 'The other nodes are drained, so no nodes were compared.' };
  const header = findUpstreamHeader(view);
  const balancerEvidence =
    node.url === cluster.entry?.url ? 'it has the address of entry' : header && `its header ${header} names several upstreams`;
  const fix = "list each node's own address under nodes:";
  return balancerEvidence === undefined
    ? { label: 'one node only', advice: `No nodes were compared. If ${node.id} is the balancer, ${fix}` }
    : { label: 'balancer only', advice: `${node.id} is a balancer: ${balancerEvidence}. To find a faulty node, ${fix}` };
}

/** Returns the warning as one paragraph, or an empty string if several nodes were probed. */
export function singleNodeText(view: RunView): string {
  const single = singleNodeOf(view);
  return single === undefined ? '' : `[${single.label}] ${single.advice}`;
}
