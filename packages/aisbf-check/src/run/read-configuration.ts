import { configurationSnapshotOf } from '../changes/against/snapshot.js';
import { connectionsRequest, settingsRequest } from '../checks/verify/database-state/requests.js';
import { tokenOwnerRequest } from '../checks/verify/identities/token-owner.js';
import { migrationLevel } from '../checks/verify/migration-level/check.js';
import { inventoryRequests } from '../checks/verify/shared-database/schema.js';
import { watchRequest } from '../checks/watch/redis-health/watch.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { type CheckContext, defineCheck } from '../engine/check.js';
import { nodeEndpoint } from '../engine/endpoint.js';
import { attempt, type Judging, observe, observeAll, together } from '../engine/judging.js';
import { globalIdentities, probedNodes, userIdentities } from '../engine/nodes.js';
import { asNobody, getRequest, toNode } from '../engine/probes/http.js';
import { redisRequest } from '../engine/probes/redis.js';
import { pass } from '../engine/results.js';
import { readSwitches } from '../engine/rotation-switches.js';
import type { ConfigurationSnapshot } from '../model/configuration-snapshot.js';
import type { SqlRequest } from '../model/probe-request.js';
import { type RunChecksOptions, runChecks } from './run-checks.js';

/** `readStores` sends 2 requests to Redis. `watch` starts a background monitor, and `watched` reads what the monitor found. */
const REDIS_REQUESTS = 2;
const ANONYMOUS_REQUESTS = 1;
const SWITCHES_REQUESTS = 1;

/** The endpoints that list a node's configuration. Those below `/api/u/USER` are left out: they make the node cache that user's configuration. */
const LISTINGS = ['root', 'version', 'providers', 'models', 'rotations', 'autoselects'] as const;

function* readNode(ctx: CheckContext, node: string): Judging<void> {
  // The response to a request without a token shows whether authentication is enabled.
  yield* observe(getRequest(ctx, { to: toNode(node), bearer: asNobody, path: ctx.contract.endpoints.version.path }));
  // The listings are read in parallel. With `attempt`, one that fails does not stop the others.
  yield* together(LISTINGS.map((listing) => attempt(nodeEndpoint(ctx, node, listing))));
  yield* attempt(readSwitches(ctx, node));
}

const statementsOf = (ctx: CheckContext): readonly SqlRequest[] => [
  settingsRequest,
  connectionsRequest('first'),
  ...inventoryRequests(ctx),
  ...userIdentities(ctx.cluster).map((user) => tokenOwnerRequest(ctx, user)),
];

function* readStores(ctx: CheckContext): Judging<void> {
  if (ctx.cluster.mysql !== undefined) yield* observeAll(statementsOf(ctx));
  if (ctx.cluster.redis === undefined) return;
  yield* observe(watchRequest());
  yield* observe(redisRequest({ name: 'watched', afterMs: 0 }));
}

/** This check only collects responses for a snapshot. No report shows it, and its results mean nothing. */
const configurationCheck = defineCheck({
  id: 'configuration',
  title: 'the configuration of the cluster is read',
  layer: 'node',
  severity: 'error',
  version: 1,
  notApplicable: () => undefined,
  needs: () => [[]],
  cells: ({ cluster }) => [...probedNodes(cluster).map(({ id }) => ({ check: 'configuration', node: id })), { check: 'configuration' }],
  worstCase({ node }, ctx) {
    if (node === undefined) return { requests: statementsOf(ctx).length + REDIS_REQUESTS, completions: 0 };
    return { requests: ANONYMOUS_REQUESTS + LISTINGS.length + SWITCHES_REQUESTS + globalIdentities(ctx.cluster).length, completions: 0 };
  },
  *judge({ node }, ctx) {
    if (node === undefined) yield* readStores(ctx);
    else yield* readNode(ctx, node);
    return pass('the requests were sent', []);
  },
});

/** Reads a snapshot of a cluster's configuration, for `gate --against`. It never causes a side effect, whatever the cluster file allows. */
export async function readConfiguration(
  cluster: Cluster,
  options: Pick<RunChecksOptions, 'signal' | 'timeoutMs' | 'now'>,
): Promise<ConfigurationSnapshot> {
  const readOnly = { ...cluster, allow: [] };
  const { view } = await runChecks({ ...options, cluster: readOnly, checks: [configurationCheck, migrationLevel], disambiguate: false });
  return configurationSnapshotOf(view);
}
