import { HEALTH_OPEN } from '../../../contracts/quirks.js';
import { connectionRequests } from '../../../engine/balancer/new-connections.js';
import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { fetchJsonBody, worstOf } from '../../../engine/endpoint.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { globalIdentities, probedNodes } from '../../../engine/nodes.js';
import { asIdentity, asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { needMissing, pass } from '../../../engine/results.js';
import type { Bearer } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { judgeConnections } from '../../watch/node-health/connections.js';
import { judgeConsistentResponses, maxSteadyCompletions, maxSteadyRequests } from '../../watch/node-health/steady.js';
import type { NodeHealthKind } from './kind.js';
import { nodeHealthCost } from './usual-cost.js';

const CHECK = 'node-health';
const CONNECTIONS = 'connections';
const STEADY = 'steady';

interface HealthProbe {
  readonly endpoint: NodeHealthKind['data']['endpoint'];
  readonly bearers: readonly Bearer[];
}

/** If the health endpoint needs a global token and none is declared, `GET /` is used instead. */
function healthProbeOf({ cluster, contract }: CheckContext): HealthProbe {
  // With `HEALTH_OPEN`, a proxy answers the health endpoint even for a dead node, so the version endpoint is used instead.
  const isServedByProxy = contract.quirks.has(HEALTH_OPEN);
  if (contract.endpoints.health.auth === 'open' && !isServedByProxy) return { endpoint: 'health', bearers: [asNobody] };
  const globals = globalIdentities(cluster);
  if (globals.length === 0) return { endpoint: 'root', bearers: [asNobody] };
  return { endpoint: isServedByProxy ? 'version' : 'health', bearers: globals.map(({ id }) => asIdentity(id)) };
}

function* judgeHealth(ctx: CheckContext, node: string): Judging<TestResult<NodeHealthKind>> {
  const { endpoint, bearers } = healthProbeOf(ctx);
  const { path } = ctx.contract.endpoints[endpoint];
  const requests = bearers.map((bearer) => getRequest(ctx, { to: toNode(node), bearer, path }));
  const attempts = yield* together(requests.map((request) => attempt(fetchJsonBody(ctx, request, endpoint))));
  const success = attempts.find((tried) => tried.kind === 'value');
  if (success === undefined) return worstOf(attempts) ?? needMissing('a way to ask for health', 'no identity can request health');
  const fallbackNote = endpoint === 'root' ? '; no global identity is declared, so its public root was requested instead of health' : '';
  return pass(`${node} responds to ${path} as its contract says${fallbackNote}`, success.value.evidence, { endpoint });
}

export const nodeHealth: Check<NodeHealthKind> = defineCheck({
  id: CHECK,
  title: 'every node responds to health as its contract says, accepts every new connection and treats equal requests alike',
  layer: 'node',
  severity: 'error',
  version: 1,
  stage: ({ part }) => (part === 'connections' || part === 'steady' ? 'watch' : 'verify'),
  usualCost: nodeHealthCost,
  notApplicable: (ctx) => (probedNodes(ctx.cluster).length === 0 ? 'every node is drained' : undefined),
  untested: (ctx) =>
    healthProbeOf(ctx).endpoint === 'root' ? missingSettingReason('global', 'only a global token may request /health').why : undefined,
  needs: () => [[]],
  cells: (ctx) =>
    probedNodes(ctx.cluster).flatMap(({ id }) => [
      { check: CHECK, node: id },
      { check: CHECK, node: id, part: CONNECTIONS },
      { check: CHECK, node: id, part: STEADY },
    ]),
  worstCase({ node = '', part }, ctx) {
    if (part === STEADY) return { requests: maxSteadyRequests(ctx, node), completions: maxSteadyCompletions(ctx, node) };
    return { requests: part === CONNECTIONS ? connectionRequests(ctx, node).length : healthProbeOf(ctx).bearers.length, completions: 0 };
  },
  judge({ node = '', part }, ctx) {
    if (part === STEADY) return judgeConsistentResponses(ctx, node);
    return part === CONNECTIONS ? judgeConnections(ctx, node) : judgeHealth(ctx, node);
  },
});
