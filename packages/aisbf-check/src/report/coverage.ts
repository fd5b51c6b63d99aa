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

/** The area was not tested because the cluster file lacks a setting. */
const needsDeclaration = (area: string, name: DeclarationName): NotCovered => ({
  area,
  declare: DECLARATIONS[name].key,
  example: DECLARATIONS[name].example,
});

/** The area was not tested because the run lacked a permission. */
const needsPermission = (area: string, allow: Allowance): NotCovered => ({
  area,
  declare: `--allow ${allow}`,
  example: `aisbf-check diagnose --allow ${allow}`,
});

/** The area could not be tested, and no setting would help. */
const untestable = (area: string, why: string, check: string): NotCovered => ({
  area,
  declare: why,
  example: `aisbf-check explain ${check}`,
});

const hasResult = ({ verdict }: JudgedCase): boolean => verdict.status === 'pass' || verdict.status === 'fail';

/** If none of the test cases has a result, reports the cluster file setting that they need. */
function missingDeclarationOf(area: string, cases: readonly JudgedCase[]): readonly NotCovered[] {
  if (cases.some(hasResult)) return [];
  const keys = cases.flatMap(({ verdict: { data } }) => (typeof data['declare'] === 'string' ? [data['declare']] : []));
  const declaration = declarationOf(keys[0] ?? '');
  return declaration === undefined ? [] : [{ area, declare: declaration.key, example: declaration.example }];
}

/** Database tests write a canary row and look for it on every node. It is the only proof that needs no completion, and `revocation` changes that row. */
function databaseCoverage(ctx: CheckContext): readonly NotCovered[] {
  const { mysql, allow } = ctx.cluster;
  if (isAuthenticationOff(ctx.cluster)) return [untestable('tokens and use of the database', 'authentication is off', 'identities')];
  if (mysql === undefined) return [needsDeclaration('database', 'mysql')];
  const undeclared = missingForCanary(ctx);
  if (undeclared !== undefined) return [needsDeclaration('database writes', undeclared)];
  return allow.includes('mutates') ? [] : [needsPermission('database writes', 'mutates')];
}

function cacheCoverage(cluster: Cluster, cases: readonly JudgedCase[]): readonly NotCovered[] {
  const { redis, allow } = cluster;
  if (isResponseCacheInMysql(cluster)) return [untestable('response cache', 'it is in MySQL, where it is not read', 'shared-cache')];
  if (redis === undefined) return [needsDeclaration('cache', 'redis')];
  return allow.includes('spends') ? missingDeclarationOf('cache', cases) : [needsPermission('cache', 'spends')];
}

function routeCoverage({ routes, specs = [], allow }: Cluster, cases: readonly JudgedCase[]): readonly NotCovered[] {
  const hasChatSpec = specs.some(({ steps }) => steps.some(({ action }) => action.kind === 'chat'));
  if (routes.length === 0) return hasChatSpec ? [] : [needsDeclaration('routes', 'routes')];
  if (!allow.includes('spends')) return [needsPermission('routes', 'spends')];
  return missingDeclarationOf('routes', cases);
}

/** Reports that, to fit the budget, each route was called on each node by only some of its identities. */
const identityCoverage = ({ record: { planned, started } }: RunView): readonly NotCovered[] =>
  planned?.completionsForAll === undefined
    ? []
    : [
        {
          area: EVERY_IDENTITY,
          declare: `budget of ${started.cluster.budget?.completions} completions`,
          example: `budget: { completions: ${planned.completionsForAll} }`,
        },
      ];

/** Returns how much of the cluster the run tested, and what the user could add to test the remaining areas. */
export function coverageOf(view: RunView, summaries: readonly CheckSummary[]): Coverage {
  const { cells } = view;
  const { cluster } = view.ctx;
  const casesOfCheck = (check: string): readonly JudgedCase[] => cells.filter(({ cell }) => cell.check === check);
  // `because` is the code with which a test case explains why it could not test something.
  const hasReason = (why: string): boolean => cells.some(({ verdict }) => verdict.data['because'] === why);
  const nodeReachCases = casesOfCheck('balancer-parity').filter(({ cell }) => cell.node !== undefined);
  return {
    evaluated: summaries.filter(({ cells }) => cells.pass + cells.fail > 0).length,
    of: summaries.length,
    notCovered: [
      ...databaseCoverage(view.ctx),
      ...cacheCoverage(cluster, casesOfCheck('shared-cache')),
      ...(cluster.entry === undefined
        ? [needsDeclaration('balancer', 'entry')]
        : missingDeclarationOf('nodes behind the balancer', nodeReachCases)),
      ...routeCoverage(cluster, casesOfCheck('route-matrix')),
      ...identityCoverage(view),
      ...(cluster.identities.some(({ kind }) => kind === 'global') ? [] : [needsDeclaration('inventory', 'global')]),
      ...missingDeclarationOf('large requests', casesOfCheck('request-size')),
      ...untestedForms(view),
      ...(hasReason('one-node-only')
        ? [untestable('other nodes behind the balancer', 'each client from here reaches one node', 'balancer-parity')]
        : []),
      ...(hasReason('no-process-mark') ? [needsPermission('nodes as separate processes', 'mutates')] : []),
      ...(hasReason('no-login-count')
        ? [untestable('nodes as separate processes', 'no login count to compare', 'separate-processes')]
        : []),
      ...(cluster.nodes.some(({ id }) => declaresSeveralWorkers(cluster, id))
        ? [untestable('each worker by itself', 'a request cannot choose its worker', 'separate-processes')]
        : []),
      ...(hasReason('reload-of-one-worker') ? [untestable('dashboard changes', 'a reload reaches one worker', 'config-convergence')] : []),
      ...(hasReason('limit-of-each-worker') ? [untestable('rate limit', 'each worker counts for itself', 'spread-limit')] : []),
      ...(hasReason('sticky-sessions') ? [untestable('dashboard sessions across nodes', 'they are sticky', 'dashboard-session')] : []),
      ...(hasReason('no-session-through-balancer')
        ? [untestable('sticky sessions', 'the dashboard is not usable through the balancer', 'dashboard-session')]
        : []),
      ...(hasReason('no-echo') ? [untestable('isolation of responses', 'no two models repeat a test word', 'isolation')] : []),
      ...(casesOfCheck('latency').some(({ verdict }) => verdict.status === 'not-applicable' && verdict.data['because'] === 'busy')
        ? [untestable('latency', 'this machine was too busy', 'latency')]
        : []),
      ...(hasReason('served-from-cache')
        ? [untestable('repeated chats', 'they are served from the response cache', 'duplicate-chats')]
        : []),
      ...(hasReason('one-piece') ? [untestable('buffering of streams', 'they arrive in one piece from the nodes, too', 'streaming')] : []),
      ...(hasReason('not-exposed')
        ? [untestable('responses to the wrong client', 'the balancer does not expose the listings that show it', 'private-responses')]
        : []),
      ...(casesOfCheck('balancer-parity').some(({ verdict }) => verdict.status === 'pass' && verdict.data['isRootClosed'] === true)
        ? [untestable('GET / through the balancer', 'it does not pass that path on', 'balancer-parity')]
        : []),
      ...(hasReason('validates-chats')
        ? [untestable('nodes behind the balancer', 'it passes on only valid chats', 'balancer-parity')]
        : []),
      ...(hasReason('expired') ? [untestable('shared cache entries', 'they expired before they were read', 'shared-cache')] : []),
      ...(hasReason('limited')
        ? [untestable('responses to the wrong client', 'the balancer refused this client', 'private-responses')]
        : []),
      ...(view.record.observations.some(({ admission }) => admission?.limited !== undefined)
        ? [untestable('bursts of requests', 'a rate limit slowed this run down', 'client-refused')]
        : []),
      ...(hasReason('forwarded') ? [untestable('new connections to nodes', 'a proxy opens the connections', 'node-health')] : []),
    ],
  };
}
