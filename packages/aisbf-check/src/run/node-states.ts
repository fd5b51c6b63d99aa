import { z } from 'zod';
import type { Cluster, ClusterNode } from '../cluster-file/cluster.js';
import { httpResponseOf, responseView } from '../contracts/http-response.js';
import { contractFor } from '../contracts/registry.js';
import { type CheckContext, defineCheck } from '../engine/check.js';
import { observeAll } from '../engine/judging.js';
import { globalIdentities } from '../engine/nodes.js';
import { asIdentity, asNobody, getRequest, toNode } from '../engine/probes/http.js';
import { pass } from '../engine/results.js';
import { timerMs } from '../model/duration.js';
import { failureText } from '../model/failure-text.js';
import type { Observation } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import { run } from './probe-cluster.js';

export interface NodeState {
  readonly node: ClusterNode;
  /** Why the node counts as not ready. */
  readonly problem?: string;
  /** Set if the problem is more than a late response. */
  readonly isDown?: true;
  readonly version?: string;
}

function versionRequests(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const tokens = globalIdentities(ctx.cluster).map(({ id }) => asIdentity(id));
  const bearers = tokens.length === 0 ? [asNobody] : tokens;
  return bearers.map((bearer) => getRequest(ctx, { to: toNode(node), bearer, path: ctx.contract.endpoints.version.path }));
}

/** This check only collects responses. No report shows it. */
const versionCheck = (nodes: readonly ClusterNode[]) =>
  defineCheck({
    id: 'rollout',
    title: 'the version of each node is read',
    layer: 'node',
    severity: 'error',
    version: 1,
    notApplicable: () => undefined,
    needs: () => [[]],
    cells: () => nodes.map(({ id }) => ({ check: 'rollout', node: id })),
    worstCase: ({ node = '' }, ctx) => ({ requests: versionRequests(ctx, node).length, completions: 0 }),
    *judge({ node = '' }, ctx) {
      yield* observeAll(versionRequests(ctx, node));
      return pass('the requests were sent', []);
    },
  });

/** The version is printed, so a node must not be able to put any text there. */
const versionSchema = z.object({ version: z.string().regex(/^[\w.+-]{1,40}$/) });

/** A node that rejects the token has started. Waiting would not help it, and the gate names the problem. */
function stateOf(node: ClusterNode, observations: readonly Observation[]): NodeState {
  const responses = observations.flatMap((observation) => httpResponseOf(observation) ?? []);
  const [version] = responses.flatMap((response) => versionSchema.safeParse(responseView(response).json).data?.version ?? []);
  if (version !== undefined) return { node, version };
  if (responses.some(({ status }) => status < 500)) return { node };
  if (responses[0] !== undefined) return { node, problem: `HTTP ${responses[0].status}`, isDown: true };
  const outcome = observations[0]?.outcome;
  const hasFailed = outcome?.kind === 'unanswered' && outcome.class !== 'observer';
  if (!hasFailed) return { node, problem: 'no response' };
  return { node, problem: failureText(outcome.class), ...(outcome.class !== 'headers-timeout' && { isDown: true }) };
}

/** Requests the version of each node. It has no side effect, and does not count against the budget of the gate. */
export async function readNodeStates(
  cluster: Cluster,
  nodes: readonly ClusterNode[],
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<readonly NodeState[]> {
  if (nodes.length === 0) return [];
  const observations: Observation[] = [];
  // Both contracts have the same version endpoint, so none has to be detected.
  const contract = contractFor('aisbf-0.99', undefined);
  const timeout = AbortSignal.timeout(timerMs(timeoutMs));
  const options = { contract, signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]) };
  for await (const event of run({ ...cluster, allow: [], budget: {} }, [versionCheck(nodes)], options)) {
    if (event.type === 'observed') observations.push(event.observation);
  }
  return nodes.map((node) =>
    stateOf(
      node,
      observations.filter(({ question }) => question.factors.node === node.id),
    ),
  );
}
