import { probedNodes } from '../../checks/core/nodes.js';
import { asIdentity, asNobody, type GetOptions, getRequest, toNode } from '../../checks/probes/http.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Outcome } from '../../model/observation.js';
import { withheld } from '../../probe/gate.js';
import { sendHttp } from '../../probe/send-http.js';
import { Session } from '../../probe/session.js';
import { type NodeResponse, nodeResponse } from './node-response.js';
import { named, type SuitePlan } from './suite-plan.js';
import type { SuiteRun } from './suite-run.js';

/** A node, for assertions of one's own: `test.each(nodes)`. */
export interface TestNode {
  readonly id: string;
  readonly url: string;
  /**
   * Sends a GET to this node, with the limits, budget, proxy, TLS settings and record of the run.
   * @param path `/health`, or `GET /health` as in the cluster file
   * @param options `as`: the identity whose token is sent; left out: no token
   * @throws where there is no response, or the budget is used up
   */
  readonly request: (path: string, options?: { readonly as?: string }) => Promise<NodeResponse>;
}

async function send(cluster: Cluster, { result: { view }, stored }: SuiteRun, get: GetOptions): Promise<Outcome> {
  const { started, ended, observations } = view.record;
  const before = (ended?.spent.requests ?? 0) + stored.usage.requests;
  const limit = cluster.budget?.requests;
  if (limit !== undefined && before >= limit) return withheld('budget', `the budget of ${limit} requests is used up`);
  const session = new Session(cluster, new AbortController().signal, () => undefined, `aisbf-check/${started.tool}`, [], true, started);
  session.round = (observations.at(-1)?.round ?? 0) + 1;
  try {
    // A key of its own: it must not replace the response that a check was judged on.
    const sent = await sendHttp(session, getRequest(view.ctx, { ...get, nth: `test-${before}` }));
    const observation = { ...sent, atMs: Math.max(0, Date.parse(sent.at) - Date.parse(started.at)) };
    const { requests } = session.budget.spent;
    const durationMs = observation.atMs + observation.durationMs;
    const spent = { completions: 0, ...ended?.spent, requests: before + requests };
    stored.addRequests(requests, { type: 'observed', observation }, { ...ended, type: 'run-ended', at: sent.at, durationMs, spent });
    return sent.outcome;
  } finally {
    session.observer.close();
    await session.close();
  }
}

/** The selected nodes, without draining ones. Requests of all files go one at a time, which is within any limit of concurrency. */
export function testNodes({ subject: { cluster }, shown }: SuitePlan, run: SuiteRun): readonly TestNode[] {
  return probedNodes(cluster)
    .filter(({ id }) => shown['node']?.includes(id) ?? true)
    .map(({ id, url }) => ({
      id,
      url,
      async request(given, { as, ...others } = {}) {
        const path = given.replace(/^GET\s+/, '');
        if (!/^\/\S*$/.test(path) || Object.keys(others).length > 0)
          throw new Error(
            `Failed to send a request to ${id}: only GET with a path and the option "as" is supported. Please write request('/health', { as: 'ops' }); for a chat, give a route expect.prompt.`,
          );
        const bearer = as === undefined ? asNobody : asIdentity(named('identity', as, cluster.identities).id);
        return nodeResponse(`GET ${path} on ${id}`, await run.stored.locked(() => send(cluster, run, { to: toNode(id), bearer, path })));
      },
    }));
}
