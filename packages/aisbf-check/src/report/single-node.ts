import { httpResponseOf } from '../contracts/http-response.js';
import { probedNodes } from '../engine/nodes.js';
import type { RunView } from '../judge/run-view.js';

const UPSTREAM_HEADER_NAME = /(upstream|backend|served-by|node|pod)(-(addr|address|host|id|name|server))?$/;

/** On average, each value of an upstream header must occur this often. A value that never repeats could be a request id. */
const MIN_RESPONSES_PER_VALUE = 2;

/** Finds a response header whose value changes between a few server names. Such a header reveals that the supposed node is a balancer. Chats are ignored. */
function findUpstreamHeader({ record }: RunView): string | undefined {
  const nodeProbes = record.observations.filter(({ question }) => {
    const isToNode = question.kind === 'http' && question.to.kind === 'node';
    return isToNode && question.chat === undefined;
  });
  const responses = nodeProbes.map((probe) => httpResponseOf(probe)).filter((response) => response !== undefined);
  const names = new Set(responses.flatMap(({ headers }) => Object.keys(headers)));
  return [...names]
    .filter((name) => UPSTREAM_HEADER_NAME.test(name))
    .find((name) => {
      const values = responses.flatMap(({ headers }) => headers[name] ?? []);
      const distinctCount = new Set(values).size;
      return distinctCount > 1 && distinctCount * MIN_RESPONSES_PER_VALUE <= values.length;
    });
}

export interface SingleNode {
  readonly label: string;
  readonly advice: string;
}

/** Returns a warning if the run probed only one node. Most cluster failures are differences between nodes, which such a run cannot find. */
export function singleNodeWarningOf(view: RunView): SingleNode | undefined {
  const { cluster } = view.ctx;
  const [node, secondNode] = probedNodes(cluster);
  if (node === undefined || secondNode !== undefined) return undefined;
  if (cluster.nodes.length > 1) return { label: 'one node only', advice: 'The other nodes are drained, so no nodes were compared.' };
  const header = findUpstreamHeader(view);
  const headerEvidence = header && `its header ${header} names several upstreams`;
  const balancerEvidence = node.url === cluster.entry?.url ? 'it has the address of entry' : headerEvidence;
  const fix = "list each node's own address under nodes:";
  return balancerEvidence === undefined
    ? { label: 'one node only', advice: `No nodes were compared. If ${node.id} is the balancer, ${fix}` }
    : { label: 'balancer only', advice: `${node.id} is a balancer: ${balancerEvidence}. To find a faulty node, ${fix}` };
}

export function singleNodeText(view: RunView): string {
  const single = singleNodeWarningOf(view);
  return single === undefined ? '' : `[${single.label}] ${single.advice}`;
}
