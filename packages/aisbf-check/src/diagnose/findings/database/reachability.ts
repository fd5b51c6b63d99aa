import {
  casesOfCheck,
  dataFieldIs,
  failedWith,
  failsWith,
  hasCode,
  hasErrorClass,
  isChat,
  isOfCheck,
  isPassedCase,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { hasNode, isDirect, isTokenProbe, isUserCase, userTokenProbes } from '../../facts/case-kinds.js';
import { casesWithoutPeerNodes, isBlockedByOtherFailure } from '../../facts/consequences.js';
import { requestEndTimesOf } from '../../facts/cut-by-outage.js';
import { isOnUnreachableNode } from '../../facts/node-of-case.js';
import { casesDelayedByStore, casesDelayedOrBlockedByStore } from '../../facts/store-delays.js';
import {
  failedDatabaseLookups,
  failsOrHangs,
  isErrorOfEveryNode,
  isServerError,
  unresponsiveStoreOf,
  userCasesIfNonePassed,
} from '../../facts/store-effects.js';
import { isFailedStatement, isMissingInSchema, isMysqlIntermittent, isMysqlServing, storeErrorMatches } from '../../facts/store-errors.js';
import { mysqlSuspect, nodesAccountSuspect } from '../../facts/suspects.js';
import { factIf, factIfDefined } from '../../phrases/fact-text.js';
import { identityProbeCommand } from '../../phrases/follow-up.js';
import { storeErrors } from '../../phrases/store-text.js';
import type { FindingDefinition, Match, PossibleCause, Wording } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, affectedCacheReads } from '../effects.js';
import { suggestDoctor } from '../next-commands.js';

const mishandlesMadeUpToken = (judged: JudgedCase): boolean =>
  failedWith(judged, 'unexpected-status') && judged.test.part?.startsWith('wrong-token') === true;

function effectsOfUnreachableDatabase({ view, failures, cases }: Match): readonly JudgedCase[] {
  const rejectsStatements = failures.some(failsWith('query-failed'));
  const isEffectOfRejectedStatement = (judged: JudgedCase): boolean => hasCode(judged, 'query-failed') || isErrorOfEveryNode(view, judged);
  // A login to the dashboard needs MySQL too, because the node first looks for the account among the users.
  const sessions = casesOfCheck(view, 'dashboard-session');
  return [
    ...cases.filter((judged) => unresponsiveStoreOf(judged) === 'mysql' || isOfCheck(judged, 'shared-database')),
    ...(rejectsStatements ? cases.filter(isEffectOfRejectedStatement) : []),
    ...userCasesIfNonePassed(view),
    ...casesDelayedOrBlockedByStore(view),
    ...cases.filter(mishandlesMadeUpToken),
    ...sessions.filter((judged) => failedWith(judged, 'login-failed', 'unexpected-status') || isBlockedByOtherFailure(judged)),
  ];
}

const serverSaid =
  (pattern: RegExp) =>
  ({ failures }: Match): boolean =>
    failures.some((judged) => storeErrorMatches(judged, pattern));

/** True for a server error in a test case with a user's token or without an identity. A node looks up even a made-up token in MySQL. */
const isFailedTokenLookUp = (judged: JudgedCase, view: RunView): boolean =>
  isServerError(judged) && (isUserCase(view, judged) || judged.test.identity === undefined);

const isMadeUpTokenProbe = (judged: JudgedCase): boolean => isOfCheck(judged, 'identities') && judged.test.part === 'wrong-token';

/** True if the node was sent both user tokens and made-up tokens, and served none of these requests. */
const failsEveryTokenLookUp = ({ view, cases }: Match): boolean =>
  [userTokenProbes(view, cases), cases.filter(isMadeUpTokenProbe)].every((probes) => probes.length > 0 && probes.every(failsOrHangs));

/**
 * A node that is slow to fail may get no made-up token, because the run has waited long enough. The global token is then the control: it
 * needs no lookup.
 */
function failsOnlyUserTokens({ view, cases }: Match): boolean {
  const users = userTokenProbes(view, cases);
  const acceptsGlobalToken = cases.some((judged) => isTokenProbe(judged) && !users.includes(judged) && isPassedCase(judged));
  return acceptsGlobalToken && users.length > 0 && users.every(failsOrHangs);
}

const isUnreachableFromHere = (judged: JudgedCase): boolean => isOfCheck(judged, 'shared-database') && hasCode(judged, 'store-unreachable');

const failsOrIsBlocked = (judged: JudgedCase): boolean => failsOrHangs(judged) || isBlockedByOtherFailure(judged);

const declaresNodesAccount = (view: RunView): boolean => view.ctx.cluster.mysql?.nodesAccount !== undefined;

function resendTokenProbe({ view, failures }: Match): string | undefined {
  const { node, identity } = userTokenProbes(view, failures)[0]?.test ?? {};
  return node === undefined || identity === undefined ? undefined : identityProbeCommand(view, node, identity);
}

function userRequestsFact(view: RunView): string | undefined {
  if (userCasesIfNonePassed(view).length > 0) return 'user requests also fail on the nodes';
  const servesUsers = userTokenProbes(view, view.cases).some(isPassedCase);
  return factIf(servesUsers, 'nodes still serve users, so the cause may be the link from this machine to MySQL');
}

/** True if MySQL never responded here, and a node served a user after that was first seen. A node looks up a user's token for every request. */
function servesUsersMeanwhile({ view, failures }: Match): boolean {
  if (isMysqlServing(view) || !userTokenProbes(view, view.cases).some(isPassedCase)) return false;
  const firstFailureMs = Math.min(...failures.flatMap((judged) => requestEndTimesOf(view, judged)));
  const servedToUsers = view.cases
    .filter((judged) => isDirect(judged) && isUserCase(view, judged) && isPassedCase(judged))
    .filter((judged) => isTokenProbe(judged) || isChat(judged));
  return servedToUsers.some(({ result: { evidence } }) => (view.responses.get(evidence[0] ?? '')?.atMs ?? 0) > firstFailureMs);
}

const BLOCKED_FROM_HERE: PossibleCause = {
  cause: 'a firewall, tunnel or bind address keeps only this machine from reaching MySQL',
  check: "check whether `mysqladmin ping` succeeds on a node's machine",
};

const OTHER_ADDRESS: PossibleCause = {
  cause: 'mysql.url points to a dead address that the nodes do not use',
  check: "compare it with mysql_host and mysql_port in a node's aisbf.json",
};

const FAILED_LOOK_UP_CAUSES: Wording['likely'] = [
  {
    cause: 'a firewall, route or name lookup keeps the node from reaching MySQL',
    check: "check whether its log says Can't connect (error 2003)",
  },
  {
    cause: "MySQL rejects the node's account or address, or is at a connection limit",
    check: 'check whether its log has error 1045, 1130, 1040 or 1226',
  },
  {
    cause: 'the node fails in its own code or connection pool',
    check: 'check whether its log has an exception that does not come from MySQL',
  },
];

export const databaseUnreachable = {
  id: 'database-unreachable',
  title: 'The shared MySQL is unreachable',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  adviceFits: [],
  firstCheck: "Check whether MySQL is running and accepts connections from the nodes' machines and from here.",
  detect: {
    component: 'mysql',
    // A failed statement counts too, because a server can accept connections and refuse every statement.
    // Examples are a Galera server that has lost its cluster, and a proxy without servers.
    where: (judged) => isUnreachableFromHere(judged) || (isFailedStatement(judged) && !isMissingInSchema(judged)),
    explains: effectsOfUnreachableDatabase,
    facts: ({ view, failures }) => [
      factIfDefined`MySQL probes failed: ${storeErrors(failures)}`,
      userRequestsFact(view),
      factIf(casesDelayedByStore(view).length > 0, 'responses are slow or time out, as happens when nodes wait for MySQL'),
    ],
    next: suggestDoctor,
  },
  variants: {
    'times-out': {
      when: ({ failures }) => failures.every((judged) => hasErrorClass(judged, 'store-timeout')),
      title: 'The shared MySQL times out',
    },
    'from-here': {
      when: ({ view }) => failedDatabaseLookups(view).length === 0,
      title: 'The shared MySQL is unreachable from here',
      likely: [
        BLOCKED_FROM_HERE,
        OTHER_ADDRESS,
        { cause: 'MySQL is down', check: "check whether `mysqladmin ping` fails on a node's machine too" },
      ],
    },
    // This narrows `from-here`: the database that the nodes use is not down.
    'only-from-here': {
      when: (match) => failedDatabaseLookups(match.view).length === 0 && servesUsersMeanwhile(match),
      likely: [BLOCKED_FROM_HERE, OTHER_ADDRESS],
      firstCheck: "Compare the host and port of mysql.url with those in a node's aisbf.json, then connect to them from this machine.",
    },
    'rejects-commands': {
      when: ({ failures }) => failures.some((judged) => failedWith(judged, 'query-failed') || hasErrorClass(judged, 'store-unready')),
      title: 'The shared MySQL refuses statements',
      firstCheck: 'Look for the quoted error in the log of MySQL, or of the proxy in front of it.',
    },
    galera: {
      refinesWhen: serverSaid(/WSREP/),
      adviceFits: 'any',
      firstCheck: "Run `SHOW STATUS LIKE 'wsrep%'` on this Galera node: is it ready, and part of the primary component?",
    },
    'no-backend': {
      refinesWhen: serverSaid(/reaching hostgroup/),
      adviceFits: 'any',
      firstCheck: 'In the admin interface of ProxySQL, read `runtime_mysql_servers`: is any server of this hostgroup online?',
    },
    'host-blocked': {
      refinesWhen: serverSaid(/many connection errors/),
      adviceFits: 'any',
      firstCheck: 'Find out what aborts connections from this host (often a TCP health check), then run `mysqladmin flush-hosts`.',
    },
    intermittent: {
      when: ({ view }) => isMysqlIntermittent(view),
      title: 'The shared MySQL fails intermittently',
      adviceFits: ['interrupted', 'restarting'],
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
  adviceFits: ['no-connection', 'timeout'],
  firstCheck:
    "From {suspect}'s machine, open a connection to the database host in its aisbf.json. Check the host name, port, firewall and account.",
  detect: {
    component: 'node',
    where: isFailedTokenLookUp,
    when: (match) =>
      failsEveryTokenLookUp(match) &&
      userTokenProbes(match.view, match.view.cases).some(isPassedCase) &&
      !match.view.cases.some(isUnreachableFromHere) &&
      // The health endpoint and GET / need no database. If they fail too, the database is not the cause.
      !match.cases.some((judged) => isOfCheck(judged, 'node-health') && failedWith(judged, 'unexpected-status')),
    explains: (match) => [
      ...match.cases.filter(failsOrIsBlocked),
      ...casesWithoutPeerNodes(match.view),
      ...affectedBalancerChats(match, failsOrHangs),
      ...affectedBalancerReads(match),
      ...affectedCacheReads(match),
    ],
    facts: () => ['the database is reachable from this machine, and other nodes accept users'],
    next: resendTokenProbe,
  },
} as const satisfies FindingDefinition;

export const noNodeReachesDatabase = {
  id: 'no-node-reaches-database',
  title: "MySQL responds to this machine, but every node's requests to it fail",
  likely: FAILED_LOOK_UP_CAUSES,
  severity: 'critical',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  adviceFits: ['no-connection', 'timeout'],
  firstCheck:
    "From {node}'s machine, open a connection to the database host in its aisbf.json. Check the host name, port, firewall, account and connection count.",
  detect: {
    component: 'node',
    where: isFailedTokenLookUp,
    when(match) {
      const { view } = match;
      if (!failsEveryTokenLookUp(match) && !failsOnlyUserTokens(match)) return false;
      const madeUp = view.cases.filter((judged) => isMadeUpTokenProbe(judged) && !dataFieldIs(judged, 'because', 'waited-too-long'));
      const lookUps = [...userTokenProbes(view, view.cases), ...madeUp];
      const respondsFromHere = casesOfCheck(view, 'shared-database').some(isPassedCase) && !view.cases.some(isUnreachableFromHere);
      return respondsFromHere && lookUps.every((lookUp) => failsOrHangs(lookUp) || isOnUnreachableNode(view, lookUp));
    },
    combine: true,
    suspects: () => [mysqlSuspect],
    explains: (match) => [
      ...match.cases.filter(failsOrIsBlocked),
      ...casesWithoutPeerNodes(match.view),
      ...match.view.cases.filter((judged) => (!hasNode(judged) && failsOrIsBlocked(judged)) || failedWith(judged, 'login-failed')),
      ...affectedBalancerReads(match),
      ...affectedCacheReads(match),
    ],
    facts: ({ view }) => [
      declaresNodesAccount(view)
        ? "the database is reachable from this machine and accepts the nodes' account"
        : "the database is reachable from this machine; whether it accepts the nodes' account is unknown: add mysql.nodesAccount",
    ],
    next: resendTokenProbe,
    comparedWith: 'same-checks',
  },
  values: { node: ({ nodes }) => nodes[0] },
  variants: {
    'account-unknown': {
      // Without the nodes' account, the run cannot tell an unreachable server from a rejected login.
      when: ({ view }) => !declaresNodesAccount(view),
      attribution: 'aliased',
      rivals: () => [[nodesAccountSuspect]],
      layer: 'database',
      firstCheck:
        "From {node}'s machine, log in to MySQL with the account in its aisbf.json. The error shows whether the cause is the network, the account or a connection limit.",
    },
  },
} as const satisfies FindingDefinition;
