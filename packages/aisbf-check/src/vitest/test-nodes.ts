import { allChecks } from '../checks/registry.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { probedNodes } from '../engine/nodes.js';
import { asIdentity, asNobody, type GetOptions, getRequest, toNode } from '../engine/probes/http.js';
import type { Outcome } from '../model/observation.js';
import { NOBODY, SPECS_CHECK } from '../model/spec.js';
import { withheldOutcome } from '../runner/scheduler/permissions.js';
import { Session } from '../runner/session.js';
import { sendHttp } from '../runner/transports/send-http.js';
import { type NodeResponse, nodeResponse } from './node-response.js';
import { type RequestOptions, requestAsSpec } from './spec-request.js';
import { findByIdOrThrow, type SuitePlan } from './suite-plan.js';
import { runFollowUp, type SuiteRun } from './suite-run.js';

/** A node that your own tests can send requests to, for example with `test.each(nodes)`. */
export interface TestNode {
  readonly id: string;
  readonly url: string;
  /**
   * Sends a request to this node, with the limits, budget, proxy, TLS settings and record of the run. It needs the same permissions as a request in
   * a spec.
   * @param line the method and path, such as `POST /api/v1/embeddings`, or only the path for a GET
   * @throws if the request is not allowed, gets no response, or exceeds the budget
   */
  readonly request: (line: string, options?: RequestOptions) => Promise<NodeResponse>;
}

/** Sends a plain GET directly. It needs no permission, so the overhead of running it as a spec is avoided. */
async function sendGet(cluster: Cluster, { result: { view }, stored }: SuiteRun, getOptions: GetOptions): Promise<Outcome> {
  const { started } = view.record;
  const maxRequests = cluster.budget?.requests;
  if (maxRequests !== undefined && stored.totalSpent(view.record).requests >= maxRequests)
    return withheldOutcome('budget', `the budget of ${maxRequests} requests is used up`);
  const neverAborted = new AbortController().signal;
  const ignoreEvent = (): undefined => undefined;
  const userAgent = `aisbf-check/${started.tool}`;
  const noExtraSecrets = [] as const;
  const hasCustomChecks = true;
  const session = new Session(cluster, neverAborted, ignoreEvent, userAgent, noExtraSecrets, hasCustomChecks, started);
  try {
    const sent = await sendHttp(session, getRequest(view.ctx, getOptions));
    stored.appendRequests(view.record, [sent], session.budget.spent);
    return sent.outcome;
  } finally {
    session.loadMonitor.close();
    await session.close();
  }
}

/** Sends a request as a one-step spec in a run of its own, so that the permission and safety rules for specs apply. */
async function sendAsSpec(plan: SuitePlan, run: SuiteRun, line: string, node: string, options: RequestOptions): Promise<Outcome> {
  const specs = await requestAsSpec(line, node, options, plan.subject.cluster);
  const spends = specs.some(({ steps }) => steps.some(({ effect }) => effect === 'spends'));
  const { view } = await runFollowUp(plan, run, (followUp) => ({
    ...followUp,
    // Any other request may be the clean-up of a test, which must outlast a cancellation.
    cancellation: spends ? run.cancellation : undefined,
    cluster: { ...followUp.cluster, specs },
    checks: allChecks.filter(({ id }) => id === SPECS_CHECK),
  }));
  const { cases, responses } = view;
  const result = cases[0]?.result;
  const requestKey = result?.evidence[0];
  const outcome = requestKey === undefined ? undefined : responses.get(requestKey)?.outcome;
  if (outcome !== undefined && result?.status !== 'not-evaluated') return outcome;
  const advice = result?.data['allow'] === undefined ? 'see aisbf-check explain specs' : `allow ${result.data['allow']} in clusterTests`;
  throw new Error(`Failed to send ${line} to ${node}: ${result?.reason}. Please ${advice}.`);
}

/** Returns the selected nodes, except draining ones. The requests of all test files take turns, so together they never exceed a concurrency limit. */
export function testNodes(plan: SuitePlan, run: SuiteRun): readonly TestNode[] {
  const { cluster } = plan.subject;

  async function send(line: string, node: string, options: RequestOptions): Promise<Outcome> {
    const { as, ...otherOptions } = options;
    const pathOfGet = /^GET\s+(\/\S*)$/.exec(line)?.[1];
    // `sendGet` handles only a GET with an identity's token or without `as`. Everything else, including `as: 'nobody'`, needs a spec.
    const isDashboardAccount = cluster.dashboards?.some(({ id }) => id === as) === true;
    const needsSpec = as === NOBODY || isDashboardAccount || Object.keys(otherOptions).length > 0;
    if (pathOfGet === undefined || needsSpec) return sendAsSpec(plan, run, line, node, options);
    const bearer = as === undefined ? asNobody : asIdentity(findByIdOrThrow('identity', as, cluster.identities).id);
    return run.stored.locked(() => sendGet(cluster, run, { to: toNode(node), bearer, path: pathOfGet }));
  }

  return probedNodes(cluster)
    .filter(({ id }) => plan.filters['node']?.includes(id) ?? true)
    .map(({ id, url }) => ({
      id,
      url,
      async request(lineOrPath, options = {}) {
        const line = lineOrPath.startsWith('/') ? `GET ${lineOrPath}` : lineOrPath;
        return nodeResponse(`${line} on ${id}`, await send(line, id, options));
      },
    }));
}
