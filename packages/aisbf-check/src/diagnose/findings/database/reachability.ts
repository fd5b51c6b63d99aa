import { casesOfCheck, failedWith, failsWith, hasCode, hasErrorClass, isOfCheck, isPassedCase } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { countText, distinctValues, factIf, factIfDefined, nodeNames } from '../../describe/fact-text.js';
import { identityProbeCommand } from '../../describe/follow-up.js';
import { storeErrors } from '../../describe/store-text.js';
import { hasNode, isUserCase, userTokenProbes } from '../../facts/case-kinds.js';
import { casesWithoutPeerNodes, isBlockedByOtherFailure } from '../../facts/consequences.js';
import {
  casesDelayedByStore,
  casesDelayedOrBlockedByStore,
  failedDatabaseLookups,
  failsOrHangs,
  isErrorOfEveryNode,
  isServerError,
  unresponsiveStoreOf,
  userCasesIfNonePassed,
} from '../../facts/look-ups.js';
import { isOnUnreachableNode } from '../../facts/node-of-case.js';
import { isFailedStatement, isMissingInSchema, isMysqlIntermittent, storeErrorMatches } from '../../facts/store-errors.js';
import { mysqlSuspect, nodesAccountSuspect } from '../../facts/suspects.js';
import type { FindingDefinition, Match, Wording } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, affectedCacheReads } from '../effects.js';
import { suggestDoctor } from '../next-commands.js';

// Defines the findings for a MySQL server that the nodes or this machine cannot reach.
// In `detect`, `codes` and `where` select the `failures`, which are grouped by `component`. `when` must hold for such a group (a `Match`).
// `explains` adds test cases that are only side effects. `facts` are lines of evidence; a line with a missing value is dropped.
// `variants` override parts of a finding `when` a condition holds, or as a last step (`refinesWhen`). "Here" is the machine of this tool.

function effectsOfUnreachableDatabase({ view, failures, cases }: Match): readonly JudgedCase[] {
  const rejectsStatements = failures.some(failsWith('query-failed'));
  // A login to the dashboard looks the account up among the users first.
  const sessions = casesOfCheck(view, 'dashboard-session');
  return [
    ...cases.filter((testCase) => unresponsiveStoreOf(testCase) === 'mysql' || isOfCheck(testCase, 'shared-database')),
    ...(rejectsStatements ? cases.filter((testCase) => hasCode(testCase, 'query-failed') || isErrorOfEveryNode(view, testCase)) : []),
    ...userCasesIfNonePassed(view),
    ...casesDelayedOrBlockedByStore(view),
    ...cases.filter((testCase) => failedWith(testCase, 'unexpected-status') && testCase.cell.part?.startsWith('wrong-token') === true),
    ...sessions.filter((testCase) => failedWith(testCase, 'login-failed', 'unexpected-status') || isBlockedByOtherFailure(testCase)),
  ];
}

/** Returns a condition: some failure has an error message of MySQL that matches the pattern. */
const serverSaid =
  (pattern: RegExp) =>
  ({ failures }: Match): boolean =>
    failures.some((testCase) => storeErrorMatches(testCase, pattern));

/** A node must query its database for the token of a user, and for a made-up token too. */
const isFailedTokenLookUp = (testCase: JudgedCase, view: RunView): boolean =>
  isServerError(testCase) && (isUserCase(view, testCase) || testCase.cell.identity === undefined);

const isMadeUpTokenProbe = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'identities') && testCase.cell.part === 'wrong-token';

/** True if the node was sent both user tokens and made-up tokens, and served none of these requests. */
const failsEveryTokenLookUp = ({ view, cases }: Match): boolean =>
  [userTokenProbes(view, cases), cases.filter(isMadeUpTokenProbe)].every((probes) => probes.length > 0 && probes.every(failsOrHangs));

const isUnreachableFromHere = (testCase: JudgedCase): boolean =>
  isOfCheck(testCase, 'shared-database') && hasCode(testCase, 'store-unreachable');

const isUnserved = (testCase: JudgedCase): boolean => failsOrHangs(testCase) || isBlockedByOtherFailure(testCase);

const failedTokenProbes = (failures: readonly JudgedCase[]): readonly JudgedCase[] =>
  failures.filter((testCase) => isOfCheck(testCase, 'identities'));

const declaresNodesAccount = (view: RunView): boolean => view.ctx.cluster.mysql?.nodesAccount !== undefined;

function resendTokenProbe({ view, failures }: Match): string | undefined {
  const { node, identity } = userTokenProbes(view, failures)[0]?.cell ?? {};
  return node === undefined || identity === undefined ? undefined : identityProbeCommand(view, node, identity);
}

const FAILED_LOOK_UP_CAUSES: Wording['likely'] = [
  { cause: 'a firewall, route or name lookup keeps the node from MySQL', check: "its log says Can't connect (error 2003)" },
  {
    cause: "MySQL rejects the node's account or address, or is at a connection limit",
    check: 'its log has error 1045, 1130, 1040 or 1226',
  },
  { cause: 'the node fails in its own code or connection pool', check: 'its log has an exception that does not come from MySQL' },
];

export const databaseUnreachable = {
  id: 'database-unreachable',
  title: 'The shared MySQL is unreachable',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: "Check whether MySQL runs and accepts connections from the nodes' machines and from here.",
  detect: {
    component: 'mysql',
    // A failed statement counts too: a Galera server that lost its cluster, or a proxy without servers, connects but refuses statements.
    where: (testCase) => isUnreachableFromHere(testCase) || (isFailedStatement(testCase) && !isMissingInSchema(testCase)),
    explains: effectsOfUnreachableDatabase,
    facts: ({ view, failures }) => [
      factIfDefined`probes of MySQL failed: ${storeErrors(failures)}`,
      userCasesIfNonePassed(view).length > 0
        ? 'requests of users fail on the nodes as well'
        : factIf(
            userTokenProbes(view, view.cells).some(isPassedCase),
            'nodes still serve users: the link from here to MySQL may be the cause',
          ),
      factIf(casesDelayedByStore(view).length > 0, 'responses are late or missing: nodes wait for MySQL'),
    ],
    next: suggestDoctor,
  },
  variants: {
    'times-out': {
      when: ({ failures }) => failures.every((testCase) => hasErrorClass(testCase, 'store-timeout')),
      title: 'The shared MySQL times out',
    },
    'from-here': {
      when: ({ view }) => failedDatabaseLookups(view).length === 0,
      title: 'The shared MySQL is unreachable from here',
      likely: [
        {
          cause: 'a firewall, tunnel or bind address keeps only this machine from MySQL',
          check: "`mysqladmin ping` succeeds on a node's machine",
        },
        {
          cause: 'mysql.url names another address than the nodes use, and nothing works there',
          check: "compare it with mysql_host and mysql_port in a node's aisbf.json",
        },
        { cause: 'MySQL is down', check: "`mysqladmin ping` fails on a node's machine too" },
      ],
    },
    'rejects-commands': {
      when: ({ failures }) => failures.some((testCase) => failedWith(testCase, 'query-failed') || hasErrorClass(testCase, 'store-unready')),
      title: 'The shared MySQL refuses statements',
      firstCheck: 'Look for the quoted error in the log of MySQL, or of the proxy in front of it.',
    },
    galera: {
      refinesWhen: serverSaid(/WSREP/),
      firstCheck: "Run `SHOW STATUS LIKE 'wsrep%'` on this Galera node: is it ready, and part of the primary component?",
    },
    'no-backend': {
      refinesWhen: serverSaid(/reaching hostgroup/),
      firstCheck: 'In the admin interface of ProxySQL, read `runtime_mysql_servers`: is any server of this hostgroup online?',
    },
    'host-blocked': {
      refinesWhen: serverSaid(/many connection errors/),
      firstCheck: 'Find what breaks off connections from this host (often a TCP health check), then run `mysqladmin flush-hosts`.',
    },
    intermittent: {
      when: ({ view }) => isMysqlIntermittent(view),
      title: 'The shared MySQL fails intermittently',
      firstCheck:
        'Look for the quoted error in the log of MySQL, or of the proxy in front of it: does it restart, fail over, or end connections?',
    },
  },
} as const satisfies FindingDefinition;

export const nodeCannotReachDatabase = {
  id: 'node-cannot-reach-database',
  title: '{suspect} fails requests that need the database; other nodes do not',
  likely: FAILED_LOOK_UP_CAUSES,
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'From the machine of {suspect}, open a connection to the database host of its aisbf.json: name, port, firewall, account.',
  detect: {
    component: 'node',
    where: isFailedTokenLookUp,
    when: (match) =>
      failsEveryTokenLookUp(match) &&
      userTokenProbes(match.view, match.view.cells).some(isPassedCase) &&
      !match.view.cells.some(isUnreachableFromHere) &&
      // The health check and the root need no database.
      !match.cases.some((testCase) => isOfCheck(testCase, 'node-health') && failedWith(testCase, 'unexpected-status')),
    explains: (match) => [
      ...match.cases.filter(isUnserved),
      ...casesWithoutPeerNodes(match.view),
      ...affectedBalancerChats(match, failsOrHangs),
      ...affectedBalancerReads(match),
      ...affectedCacheReads(match),
    ],
    facts({ failures }) {
      const probes = failedTokenProbes(failures);
      return [
        factIfDefined`${countText(probes, 'request')} for which ${nodeNames(probes)} must look up a token ended in a server error, also for a token that must be rejected`,
        'the database responds from here, and other nodes accept users',
      ];
    },
    next: resendTokenProbe,
  },
} as const satisfies FindingDefinition;

export const noNodeReachesDatabase = {
  id: 'no-node-reaches-database',
  title: 'Every node fails requests that need MySQL, which responds from here',
  likely: FAILED_LOOK_UP_CAUSES,
  severity: 'critical',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'From the machine of {node}, open a connection to the database host of its aisbf.json: name, port, firewall, account, connections in use.',
  detect: {
    component: 'node',
    where: isFailedTokenLookUp,
    when(match) {
      const { view } = match;
      if (!failsEveryTokenLookUp(match)) return false;
      const lookUps = [...userTokenProbes(view, view.cells), ...view.cells.filter(isMadeUpTokenProbe)];
      const respondsFromHere = casesOfCheck(view, 'shared-database').some(isPassedCase) && !view.cells.some(isUnreachableFromHere);
      return respondsFromHere && lookUps.every((lookUp) => failsOrHangs(lookUp) || isOnUnreachableNode(view, lookUp));
    },
    combine: true,
    suspects: () => [mysqlSuspect],
    explains: (match) => [
      ...match.cases.filter(isUnserved),
      ...casesWithoutPeerNodes(match.view),
      ...match.view.cells.filter((testCase) => (!hasNode(testCase) && isUnserved(testCase)) || failedWith(testCase, 'login-failed')),
      ...affectedBalancerReads(match),
      ...affectedCacheReads(match),
    ],
    facts({ view, failures }) {
      const probes = failedTokenProbes(failures);
      const nodes = distinctValues(probes, ({ cell }) => cell.node);
      return [
        factIfDefined`${countText(probes, 'request')} for which a node must look up a token ended in a server error, on all of ${countText(nodes, 'node')}`,
        declaresNodesAccount(view)
          ? "the database responds from here, also to the nodes' account"
          : "the database responds from here; whether it accepts the nodes' account is unknown: add mysql.nodesAccount",
      ];
    },
    next: resendTokenProbe,
    comparedWith: 'same-checks',
  },
  values: { node: ({ nodes }) => nodes[0] },
  variants: {
    'account-unknown': {
      // Without the nodes' account, the run cannot tell an unreachable server from a rejected login, so the account is a second suspect.
      when: ({ view }) => !declaresNodesAccount(view),
      attribution: 'aliased',
      rivals: () => [[nodesAccountSuspect]],
      layer: 'database',
      firstCheck:
        'From the machine of {node}, log in to MySQL with the account of its aisbf.json. The error tells network, rejected account and connection limit apart.',
    },
  },
} as const satisfies FindingDefinition;
