import { probedNodes } from '../checks/core/nodes.js';
import { httpResponseOf } from '../contracts/http-response.js';
import type { RunView } from '../judge/run-view.js';

const NAMES_UPSTREAM = /(upstream|backend|served-by|node|pod)(-(addr|address|host|id|name|server))?$/;

/** A header that names several upstreams. Each value must recur: one that never does is a request id. */
function upstreamHeader({ record }: RunView): string | undefined {
  const responses = record.observations.flatMap((one) =>
    one.question.kind === 'http' && one.question.to.kind === 'node' && one.question.chat === undefined ? (httpResponseOf(one) ?? []) : [],
  );
  const names = new Set(responses.flatMap(({ headers }) => Object.keys(headers)));
  return [...names]
    .filter((name) => NAMES_UPSTREAM.test(name))
    .find((name) => {
      const values = responses.flatMap(({ headers }) => headers[name] ?? []);
      const different = new Set(values).size;
      return different > 1 && different * 2 <= values.length;
    });
}

export interface SingleNode {
  /** A few words, for the first line. */
  readonly label: string;
  readonly advice: string;
}

/** Of a run that had no two nodes to compare. Most failures of a cluster are differences between its nodes. */
export function singleNodeOf(view: RunView): SingleNode | undefined {
  const { cluster } = view.ctx;
  const [node, second] = probedNodes(cluster);
  if (node === undefined || second !== undefined) return undefined;
  if (cluster.nodes.length > 1) return { label: 'one node only', advice: 'The other nodes are drained, so no nodes were compared.' };
  const header = upstreamHeader(view);
  const sign = node.url === cluster.entry?.url ? 'it has the address of entry' : header && `its header ${header} names several upstreams`;
  const fix = "list each node's own address under nodes:";
  return sign === undefined
    ? { label: 'one node only', advice: `No nodes were compared. If ${node.id} is the balancer, ${fix}` }
    : { label: 'balancer only', advice: `${node.id} is a balancer: ${sign}. To find a faulty node, ${fix}` };
}

/** Both as a paragraph; empty with several nodes. */
export function singleNodeText(view: RunView): string {
  const single = singleNodeOf(view);
  return single === undefined ? '' : `[${single.label}] ${single.advice}`;
}
