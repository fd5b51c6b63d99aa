import { partition } from 'es-toolkit';
import {
  casesOfCheck,
  dataFieldIs,
  dataFlag,
  dataString,
  failsWith,
  hasDataField,
  isConclusive,
  isFailedCase,
  isPassedCase,
  type ResultCode,
  tokenAcceptanceCases,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { hasNode, isTokenProbe, userTokenProbes } from '../../facts/case-kinds.js';
import { isBlockedByOtherFailure } from '../../facts/consequences.js';
import { passesOnMostNodes } from '../../facts/node-comparisons.js';
import { hasOneNode, isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import { casesIfAllUsersUnknown, isEffectOfOtherDatabase, isUserTokenUnknown } from '../../facts/other-database.js';
import { nodesAccountSuspect, settingSuspect, wholeClusterSuspect } from '../../facts/suspects.js';
import { factIf, factIfDefined, identityNames, nodeNames, reasonsOf } from '../../phrases/fact-text.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads } from '../effects.js';
import { areAllAmongFailures } from '../match-queries.js';
import { suggestSql } from '../next-commands.js';
import {
  canShowDatabase,
  isNodesAccountRejected,
  missesSharedRow,
  nodesAccountProbes,
  unusedDatabaseDetection,
} from './unused-database.js';

const identifyServer = suggestSql(
  'SELECT @@hostname, @@port, @@read_only, DATABASE()',
  "mysql.url, then with those of the node's aisbf.json",
);

/** True if the nodes' MySQL account sees several AISBF schemas. That fault has a finding of its own. */
const seesSeveralSchemas = (view: RunView): boolean => view.cases.some(failsWith('schema-visible-twice'));

/** True if the node knows tokens that existed before the run, as a node on a copy of the database does. */
const knowsOldTokens = (judged: JudgedCase): boolean => dataFlag(judged, 'knowsDeclaredToken');

const isRejectedUserToken = (view: RunView, judged: JudgedCase): boolean => isTokenProbe(judged) && isUserTokenUnknown(view, judged);

function missingRowFacts(match: Match): readonly (string | undefined)[] {
  const nodesWith = (code: ResultCode) => nodeNames(match.cases.filter(failsWith(code)));
  const [visits, chats] = partition(match.cases.filter(failsWith('usage-not-written')), (judged) => dataFieldIs(judged, 'rung', 'visit'));
  return [
    factIfDefined`a canary row written to the declared database is not visible to ${nodesWith('row-not-seen')}`,
    factIfDefined`a token that is active in the declared database is unknown to ${nodesWith('token-unknown')}`,
    factIfDefined`a chat through ${nodeNames(chats)} wrote no usage row there`,
    factIfDefined`a request to ${nodeNames(visits)} left no log row in the declared database`,
    factIf(match.cases.filter(isFailedCase).some(knowsOldTokens), 'older tokens are still accepted'),
  ];
}

const effectsOfOtherDatabase = (match: Match): readonly JudgedCase[] => [
  ...match.cases.filter((judged) => isEffectOfOtherDatabase(match.view, judged)),
  ...affectedBalancerChats(match, (chat) => isUserTokenUnknown(match.view, chat)),
  ...affectedBalancerReads(match),
];

const isShownOnlyByTokens = ({ view, failures }: Match): boolean => failures.some((judged) => casesIfAllUsersUnknown(view).has(judged));

/** A token that was created in a dashboard with another database is unknown to every node. */
function isEffectOfOtherDashboard(view: RunView, judged: JudgedCase): boolean {
  const isUnknownEverywhere = (identity: string | undefined): boolean => {
    const probes = tokenAcceptanceCases(view).filter(({ test }) => test.identity === identity);
    return probes.length > 0 && probes.every((probe) => isUserTokenUnknown(view, probe));
  };
  const { identity, check, entry } = judged.test;
  if (check === 'dashboard-session') return entry === 'balancer';
  if (identity !== undefined) return isUnknownEverywhere(identity);
  return dataString(judged, 'chat') === 'refused' || (isBlockedByOtherFailure(judged) && check === 'shared-cache');
}

export const nodeOnAnotherDatabase = {
  id: 'node-on-another-database',
  title: '{suspect} does not use the shared database',
  severity: 'error',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck:
    "Compare the database section of {suspect}'s aisbf.json (type, host, name, user) with another node's, and check its startup log for a fallback to SQLite.",
  detect: {
    component: 'node',
    where: missesSharedRow,
    when: ({ view }) => !seesSeveralSchemas(view),
    onNodes: 'some',
    comparable: canShowDatabase,
    explains: effectsOfOtherDatabase,
    facts: missingRowFacts,
  },
  variants: {
    copy: {
      when: ({ failures }) => failures.every(knowsOldTokens),
      next: identifyServer,
      title: '{suspect} uses a copy or a lagging replica of the shared database',
      firstCheck:
        "Compare the database address in {suspect}'s aisbf.json (mysql_host, mysql_port, mysql_database) with another node's. If the server differs, run `SHOW REPLICA STATUS` there. If not, restart the node: it reads that file only when it starts.",
    },
    // With only one node, the run cannot tell the node from the whole cluster.
    'only-node': { when: ({ view }) => hasOneNode(view), attribution: 'aliased', rivals: () => [[wholeClusterSuspect]] },
    'by-tokens': {
      // A token is a row of the database. If one node lacks a token that the other nodes have, that node reads another database.
      detect: {
        component: 'node',
        where: (judged, view) =>
          isRejectedUserToken(view, judged) && passesOnMostNodes(view, judged) && isOnTokenCheckingNode(view, judged),
        when(match) {
          const { view, cases } = match;
          const acceptedByOthers = userTokenProbes(view, cases).filter((probe) => passesOnMostNodes(view, probe));
          const isDatabaseProbed = casesOfCheck(view, 'shared-database').filter(hasNode).some(isConclusive);
          return areAllAmongFailures(match, acceptedByOthers) && !isDatabaseProbed && !seesSeveralSchemas(view);
        },
        explains: effectsOfOtherDatabase,
        facts: () => ['the database itself was not probed (no MySQL declared, or no permission)'],
      },
    },
  },
} as const satisfies FindingDefinition;

export const noNodeUsesTheDatabase = {
  id: 'no-node-uses-the-database',
  title: 'No node uses the shared database',
  severity: 'critical',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: 'Read the startup log of one node: which database backend did it register, and why not MySQL?',
  detect: {
    ...unusedDatabaseDetection,
    when: ({ view }) => !seesSeveralSchemas(view) && !isNodesAccountRejected(view),
    facts: (match) => [
      ...missingRowFacts(match),
      factIf(
        match.view.cases.some((judged) => judged.test.part === 'schema' && isFailedCase(judged)),
        'tables that a node creates at startup are missing from the declared database',
      ),
    ],
  },
  variants: {
    copy: {
      when: ({ failures }) => failures.every(knowsOldTokens),
      next: identifyServer,
      title: 'No node sees new rows in the declared database, only older ones',
      likely: [
        {
          cause: 'the cluster file names a copy of the database that the nodes use',
          check: 'check whether new rows of real users are missing from the declared database',
        },
        {
          cause: 'the nodes use a copy or a lagging replica',
          check: "check whether `SHOW REPLICA STATUS` on the nodes' database host shows a lag, or its newest rows are old",
        },
      ],
      firstCheck:
        "Compare the database address in the nodes' aisbf.json (mysql_host, mysql_port, mysql_database) with `mysql.url` in the cluster file.",
    },
    'account-unknown': {
      // The nodes' account is a rival suspect, because it may see a second schema. Only a login with that account can rule this out.
      when(match) {
        if (nodesAccountProbes(match.view).some(isPassedCase)) return false;
        const releaseCannotOpenMysql = match.view.ctx.contract.quirks.has('mysql-unusable');
        return !releaseCannotOpenMysql && !isShownOnlyByTokens(match);
      },
      attribution: 'aliased',
      rivals: () => [[nodesAccountSuspect]],
    },
    // Rejected tokens alone do not prove the cause.
    'by-tokens': {
      when: isShownOnlyByTokens,
      attribution: 'ambiguous',
      title: 'No node recognises tokens from the shared database',
      likely: [
        { cause: 'no node uses that database', check: 'check whether the startup log of a node names a backend other than MySQL' },
        {
          cause: 'the tokens were changed, deactivated or deleted',
          check: 'check whether user_api_tokens has no active rows for these users',
        },
      ],
      firstCheck:
        'Run again with `--allow mutates`, which tests a new token to distinguish these causes. Or read user_api_tokens, then the startup log of a node.',
    },
  },
} as const satisfies FindingDefinition;

export const dashboardOnAnotherDatabase = {
  id: 'dashboard-on-another-database',
  title: 'The dashboard behind the balancer does not use the shared database',
  severity: 'error',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck:
    "Find the instance to which the balancer sends /dashboard, and compare the database section of its aisbf.json with a node's. Tokens and routes that were saved there are not in MySQL.",
  outranks: ['token-unknown-everywhere'],
  detect: {
    component: 'cluster',
    codes: ['dashboard-elsewhere'],
    where: (judged) => !hasDataField(judged, 'upstreams'),
    suspects: () => [settingSuspect('database of the dashboard')],
    explains: ({ view }) => view.cases.filter((judged) => isEffectOfOtherDashboard(view, judged)),
    facts: ({ view, failures }) => [
      ...reasonsOf(failures),
      'the same request to a node leaves its row there',
      factIfDefined`the nodes do not know the token of ${identityNames(view.cases.filter((judged) => isRejectedUserToken(view, judged)))}, as if it was created in that dashboard`,
    ],
  },
} as const satisfies FindingDefinition;

export const databaseSharedWithEnvironment = {
  id: 'database-shared-with-environment',
  title: 'Environment {suspect} writes to our database',
  severity: 'warning',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "Compare `database` in the aisbf.json of {suspect}'s nodes with ours, and give them a database of their own. Blue and green deployments share one on purpose, and need only a waiver.",
  detect: {
    component: 'environment',
    codes: ['neighbour-writes-here'],
    facts: ({ failures }) => [...reasonsOf(failures), 'environments on one database share users, tokens, usage and disabled providers'],
  },
} as const satisfies FindingDefinition;
