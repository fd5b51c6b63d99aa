import type { CheckContext } from '../checks/core/check.js';
import { declaresSeveralWorkers, isAuthenticationOff, isResponseCacheInMysql } from '../checks/core/choices.js';
import { DECLARATIONS, type DeclarationName, declarationOf } from '../checks/core/declare.js';
import { missingForCanary } from '../checks/scenarios/canary-row.js';
import type { Cluster } from '../cluster-file/cluster.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Allowance } from '../model/effect.js';
import { type Coverage, EVERY_IDENTITY, type NotCovered } from './coverage-summary.js';
import type { CheckSummary } from './document.js';
import { untestedForms } from './request-forms.js';

const missing = (area: string, name: DeclarationName): NotCovered => ({
  area,
  declare: DECLARATIONS[name].key,
  example: DECLARATIONS[name].example,
});

const needsAllow = (area: string, allow: Allowance): NotCovered => ({
  area,
  declare: `--allow ${allow}`,
  example: `aisbf-check diagnose --allow ${allow}`,
});

const untold = (area: string, why: string, check: string): NotCovered => ({ area, declare: why, example: `aisbf-check explain ${check}` });

const hasResult = ({ verdict }: JudgedCase): boolean => verdict.status === 'pass' || verdict.status === 'fail';

/** What the test cases of a check lack in the cluster file, where none of these came to a result. */
function lacking(area: string, cases: readonly JudgedCase[]): readonly NotCovered[] {
  if (cases.some(hasResult)) return [];
  const keys = cases.flatMap(({ verdict: { data } }) => (typeof data['declare'] === 'string' ? [data['declare']] : []));
  const declaration = declarationOf(keys[0] ?? '');
  return declaration === undefined ? [] : [{ area, declare: declaration.key, example: declaration.example }];
}

/** A row that is written there and looked for on every node: the only proof that takes no completion, and what `revocation` changes. */
function databaseCoverage(ctx: CheckContext): readonly NotCovered[] {
  const { mysql, allow } = ctx.cluster;
  if (isAuthenticationOff(ctx.cluster)) return [untold('tokens and use of the database', 'authentication is off', 'identities')];
  if (mysql === undefined) return [missing('database', 'mysql')];
  const undeclared = missingForCanary(ctx);
  if (undeclared !== undefined) return [missing('database writes', undeclared)];
  return allow.includes('mutates') ? [] : [needsAllow('database writes', 'mutates')];
}

function cacheCoverage(cluster: Cluster, cases: readonly JudgedCase[]): readonly NotCovered[] {
  const { redis, allow } = cluster;
  if (isResponseCacheInMysql(cluster)) return [untold('response cache', 'it is in MySQL, where it is not read', 'shared-cache')];
  if (redis === undefined) return [missing('cache', 'redis')];
  return allow.includes('spends') ? lacking('cache', cases) : [needsAllow('cache', 'spends')];
}

function routeCoverage({ routes, specs = [], allow }: Cluster, cases: readonly JudgedCase[]): readonly NotCovered[] {
  const hasChatSpec = specs.some(({ steps }) => steps.some(({ action }) => action.kind === 'chat'));
  if (routes.length === 0) return hasChatSpec ? [] : [missing('routes', 'routes')];
  if (!allow.includes('spends')) return [needsAllow('routes', 'spends')];
  return lacking('routes', cases);
}

/** Each route on each node was called, but not by every identity that calls it. */
const spreadCoverage = ({ record: { planned, started } }: RunView): readonly NotCovered[] =>
  planned?.completionsForAll === undefined
    ? []
    : [
        {
          area: EVERY_IDENTITY,
          declare: `budget of ${started.cluster.budget?.completions} completions`,
          example: `budget: { completions: ${planned.completionsForAll} }`,
        },
      ];

/** How much of the cluster the run looked at, and what it would take to see the rest. */
export function coverageOf(view: RunView, summaries: readonly CheckSummary[]): Coverage {
  const {
    ctx: { cluster },
    cells,
  } = view;
  const of = (check: string): readonly JudgedCase[] => cells.filter(({ cell }) => cell.check === check);
  const because = (why: string): boolean => cells.some(({ verdict }) => verdict.data['because'] === why);
  const reach = of('balancer-parity').filter(({ cell }) => cell.node !== undefined);
  return {
    evaluated: summaries.filter(({ cells }) => cells.pass + cells.fail > 0).length,
    of: summaries.length,
    notCovered: [
      ...databaseCoverage(view.ctx),
      ...cacheCoverage(cluster, of('shared-cache')),
      ...(cluster.entry === undefined ? [missing('balancer', 'entry')] : lacking('nodes behind the balancer', reach)),
      ...routeCoverage(cluster, of('route-matrix')),
      ...spreadCoverage(view),
      ...(cluster.identities.some(({ kind }) => kind === 'global') ? [] : [missing('inventory', 'global')]),
      ...lacking('large requests', of('request-size')),
      ...untestedForms(view),
      ...(because('one-node-only')
        ? [untold('other nodes behind the balancer', 'each client from here reaches one node', 'balancer-parity')]
        : []),
      ...(because('no-process-mark') ? [needsAllow('nodes as separate processes', 'mutates')] : []),
      ...(because('no-login-count') ? [untold('nodes as separate processes', 'no login count to compare', 'separate-processes')] : []),
      ...(cluster.nodes.some(({ id }) => declaresSeveralWorkers(cluster, id))
        ? [untold('each worker by itself', 'a request cannot choose its worker', 'separate-processes')]
        : []),
      ...(because('reload-of-one-worker') ? [untold('dashboard changes', 'a reload reaches one worker', 'config-convergence')] : []),
      ...(because('limit-of-each-worker') ? [untold('rate limit', 'each worker counts for itself', 'spread-limit')] : []),
      ...(because('sticky-sessions') ? [untold('dashboard sessions across nodes', 'they are sticky', 'dashboard-session')] : []),
      ...(because('no-session-through-balancer')
        ? [untold('sticky sessions', 'the dashboard is not usable through the balancer', 'dashboard-session')]
        : []),
      ...(because('no-echo') ? [untold('isolation of responses', 'no two models repeat a test word', 'isolation')] : []),
      ...(of('latency').some(({ verdict }) => verdict.status === 'not-applicable' && verdict.data['because'] === 'busy')
        ? [untold('latency', 'this machine was too busy', 'latency')]
        : []),
      ...(because('served-from-cache') ? [untold('repeated chats', 'the response cache responds to them', 'duplicate-chats')] : []),
      ...(because('one-piece') ? [untold('buffering of streams', 'they arrive in one piece from the nodes, too', 'streaming')] : []),
      ...(because('not-exposed')
        ? [untold('responses to the wrong client', 'the balancer does not expose the listings that show it', 'private-responses')]
        : []),
      ...(of('balancer-parity').some(({ verdict }) => verdict.status === 'pass' && verdict.data['isRootClosed'] === true)
        ? [untold('GET / through the balancer', 'it does not pass that path on', 'balancer-parity')]
        : []),
      ...(because('validates-chats') ? [untold('nodes behind the balancer', 'it passes on only valid chats', 'balancer-parity')] : []),
      ...(because('expired') ? [untold('shared cache entries', 'they expired before they were read', 'shared-cache')] : []),
      ...(because('limited') ? [untold('responses to the wrong client', 'the balancer refused this client', 'private-responses')] : []),
      ...(view.record.observations.some(({ admission }) => admission?.limited !== undefined)
        ? [untold('bursts of requests', 'a rate limit slowed this run down', 'client-refused')]
        : []),
      ...(because('forwarded') ? [untold('new connections to nodes', 'a proxy makes them', 'node-health')] : []),
    ],
  };
}
