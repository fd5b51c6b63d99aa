import {
  casesOfCheck,
  dataFieldIs,
  dataFlag,
  dataNumber,
  failsWith,
  hasCode,
  hasErrorClass,
  isNodesOwnError,
  isOfCheck,
  isPassedCase,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { hasNode } from '../../facts/case-kinds.js';
import { effectsOfFailedDbLookups, failedDatabaseLookups, isSlowOrTimedOut, unresponsiveStoreOf } from '../../facts/store-effects.js';
import { storeErrorMatches } from '../../facts/store-errors.js';
import { settingSuspect } from '../../facts/suspects.js';
import { factIfDefined, highestWithUnit, joinDistinct, listFromFailures } from '../../phrases/fact-text.js';
import { failedLookUpsFact } from '../../phrases/store-text.js';
import type { FindingDefinition, Match } from '../definition.js';
import { blockedCases } from '../effects.js';
import { areAllAmongFailures, someFailureHasCode, someFailureHasData } from '../match-queries.js';
import { suggestSql } from '../next-commands.js';

const isDatabaseStateCase = (judged: JudgedCase): boolean => isOfCheck(judged, 'database-state');

const isSharedDatabaseCaseOfNode = (judged: JudgedCase): boolean => isOfCheck(judged, 'shared-database') && hasNode(judged);

const isReadOnlyServer = (judged: JudgedCase): boolean => isDatabaseStateCase(judged) && dataFlag(judged, 'readOnly');

/** True if an account reached its own connection limit (errors 1226 and 1203), while the server itself refused no connection. */
const isLimitOfAccount = ({ failures }: Match): boolean =>
  failures.every((judged) => storeErrorMatches(judged, /has exceeded the|'max_user_connections'/) && dataNumber(judged, 'refused') === 0);

const mysqlSaid = (failures: readonly JudgedCase[]): string | undefined => factIfDefined`MySQL said: ${joinDistinct(failures, 'message')}`;

/** Returns a line of evidence about late database lookups. The line names nodes, so the lookups count only if one of them has a node. */
function lateLookUpsFact(view: RunView): string {
  const late = failedDatabaseLookups(view).filter(isSlowOrTimedOut);
  return failedLookUpsFact(view, late.some(hasNode) ? late : []);
}

function effectsOfSlowDatabase(match: Match): readonly JudgedCase[] {
  const { view, cases } = match;
  // A node writes the usage of every chat to its database, so any request can be late. A slow database explains no errors, though.
  const lateCases = cases.filter(isSlowOrTimedOut);
  const blocked = lateCases.length > 0 ? blockedCases(match) : [];
  const databaseStalls = cases.some((judged) => dataFlag(judged, 'stalls') || hasCode(judged, 'slow-writes'));
  const pausesOfNodes = databaseStalls ? casesOfCheck(view, 'node-health').filter(failsWith('pauses')) : [];
  return [...lateCases, ...blocked, ...pausesOfNodes];
}

export const databaseConnectionLimit = {
  id: 'database-connection-limit',
  title: 'The shared MySQL has reached its connection limit',
  severity: 'critical',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "See who holds the connections: list the sessions by user and host. Compare their number with `max_connections` and with the account's own limit.",
  detect: {
    component: 'mysql',
    codes: ['connection-limit'],
    where: isDatabaseStateCase,
    explains: ({ view, cases }) => [
      ...cases.filter((judged) => hasErrorClass(judged, 'store-connection-limit')),
      ...effectsOfFailedDbLookups(view),
    ],
    facts({ view, failures }) {
      const refusing = failures.filter((judged) => dataNumber(judged, 'refused') > 0);
      const limited = failures.filter((judged) => dataNumber(judged, 'maxConnections') > 0);
      return [
        factIfDefined`${mysqlSaid(failures)} (for the account in ${joinDistinct(failures, 'setting')})` ?? mysqlSaid(failures),
        factIfDefined`MySQL reports that it refused ${highestWithUnit(refusing, 'refused', 'connection')} during this run`,
        factIfDefined`${joinDistinct(limited, 'openConnections')} of ${joinDistinct(limited, 'maxConnections')} connections were in use at the end of the run`,
        failedLookUpsFact(view),
      ];
    },
    next: suggestSql('SELECT user, host, command, time FROM information_schema.processlist ORDER BY user, host'),
    comparedWith: 'same-checks',
  },
  values: { setting: listFromFailures('setting') },
  variants: {
    account: {
      when: isLimitOfAccount,
      next: suggestSql('SELECT user, host, max_connections, max_user_connections FROM mysql.user'),
      title: 'The MySQL account in {setting} has reached its own limit',
      firstCheck: 'Run `SHOW CREATE USER` for that account, and compare the quoted limit with the connections that its clients open.',
    },
    // Only this tool's own account is at its limit, and the nodes are not affected.
    'account-of-this-run': {
      when: (match) =>
        isLimitOfAccount(match) &&
        !someFailureHasData('setting', 'mysql.nodesAccount')(match) &&
        failedDatabaseLookups(match.view).length === 0,
      suspects: ({ failures }) => [settingSuspect(joinDistinct(failures, 'setting') ?? '')],
      explains: ({ cases }) =>
        cases.filter(
          (judged) =>
            unresponsiveStoreOf(judged) === 'mysql' ||
            isOfCheck(judged, 'shared-database') ||
            hasErrorClass(judged, 'store-connection-limit'),
        ),
      severity: 'error',
      fix: 'harness',
    },
  },
} as const satisfies FindingDefinition;

export const databaseInterruptsNodes = {
  id: 'database-interrupts-nodes',
  title: 'MySQL kills connections that the nodes are using',
  severity: 'error',
  layer: 'database',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    "Find out what sends KILL: a watchdog such as pt-kill, an event (`SHOW EVENTS`), a proxy. Watch `SHOW GLOBAL STATUS LIKE 'Com_kill'`.",
  outranks: ['database-unreachable', 'no-node-reaches-database'],
  detect: {
    component: 'mysql',
    codes: ['connections-killed', 'statements-aborted', 'restarted'],
    explains: (match) => [
      ...match.cases.filter(
        (judged) => isNodesOwnError(judged) || unresponsiveStoreOf(judged) === 'mysql' || hasCode(judged, 'query-failed'),
      ),
      ...match.cases.filter(failsWith('usage-not-written', 'usage-lost')),
      ...blockedCases(match),
      ...effectsOfFailedDbLookups(match.view),
    ],
    comparedWith: 'same-checks',
  },
  variants: {
    'time-limit': {
      when: someFailureHasCode('statements-aborted'),
      title: 'MySQL aborts statements at their time limit, and nodes fail',
      firstCheck: "Compare `max_statement_time` (MySQL: `max_execution_time`), also of the nodes' account, with the slow query log.",
    },
    restarted: {
      when: someFailureHasCode('restarted'),
      title: 'The shared MySQL restarted during the run',
      firstCheck: 'Read the MySQL error log for the reason: out of memory, a crash, maintenance. Then run again.',
    },
  },
} as const satisfies FindingDefinition;

export const databaseReadOnly = {
  id: 'database-read-only',
  title: 'The shared MySQL is read-only',
  severity: 'error',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  adviceFits: ['read-only'],
  firstCheck: "Compare the host in the nodes' aisbf.json with the current primary. After a failover the former primary stays read-only.",
  outranks: ['no-node-uses-the-database'],
  detect: {
    component: 'mysql',
    codes: ['read-only'],
    where: isDatabaseStateCase,
    explains: ({ view, cases }) => [
      ...cases.filter((judged) => isSharedDatabaseCaseOfNode(judged) || hasErrorClass(judged, 'store-read-only')),
      ...effectsOfFailedDbLookups(view),
    ],
    facts: ({ view, failures }) => [mysqlSaid(failures), failedLookUpsFact(view)],
    next: suggestSql('SELECT @@hostname, @@read_only', 'mysql.url'),
    comparedWith: 'same-checks',
  },
  variants: {
    replica: {
      // `rung: 'spends'` marks the test case that sends a chat and looks for its usage row.
      // If that row arrives in a read-only server, the server must be a replica.
      when: ({ view }) =>
        casesOfCheck(view, 'shared-database').some((judged) => dataFieldIs(judged, 'rung', 'spends') && isPassedCase(judged)),
      suspects: ({ failures }) => [settingSuspect(joinDistinct(failures, 'setting') ?? '')],
      facts: ({ view, failures }) => [
        mysqlSaid(failures),
        'usage rows still arrive there, so the nodes write to another server that it replicates',
        failedLookUpsFact(view),
      ],
      title: '{suspect} names a read-only replica',
      symptom: null,
      fix: 'harness',
      firstCheck: 'Set {suspect} to the address of the primary that the nodes write to.',
    },
    'by-its-variables': {
      // Either the nodes cannot write, or `mysql.url` names a lagging replica.
      detect: {
        component: 'mysql',
        codes: ['usage-not-written'],
        when: (match) => match.cases.some(isReadOnlyServer) && areAllAmongFailures(match, match.cases.filter(isSharedDatabaseCaseOfNode)),
        attribution: 'aliased',
        rivals: () => [[settingSuspect('mysql.url')]],
        explains: ({ view, cases }) => [...cases.filter(isReadOnlyServer), ...effectsOfFailedDbLookups(view)],
        facts: ({ view }) => ["the server of mysql.url is read-only, and no node's chats leave a usage row there", failedLookUpsFact(view)],
        comparedWith: 'same-checks',
      },
    },
  },
} as const satisfies FindingDefinition;

export const databaseSlow = {
  id: 'database-slow',
  title: 'The shared MySQL is slow ({ms} ms per statement)',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Check the load on the MySQL server: CPU, disk, long statements in SHOW FULL PROCESSLIST.',
  detect: {
    component: 'mysql',
    codes: ['slow', 'slow-writes'],
    where: isDatabaseStateCase,
    explains: effectsOfSlowDatabase,
    facts: ({ view, failures }) => [
      factIfDefined`SELECT 1 takes ${joinDistinct(failures, 'statementMs')} ms (median), a new connection at least ${joinDistinct(failures, 'connectMs')} ms`,
      factIfDefined`nodes take at least ${joinDistinct(failures, 'lookUpMs')} ms for requests that need the database, and ${joinDistinct(failures, 'otherMs')} ms for others`,
      lateLookUpsFact(view),
    ],
    comparedWith: 'same-checks',
  },
  values: { ms: listFromFailures('ms') },
  variants: {
    writes: {
      when: someFailureHasCode('slow-writes'),
      facts: ({ failures }) => failures.map(({ result }) => result.reason),
      title: 'The shared MySQL is slow to write, and every chat is slow',
      severity: 'warning',
      firstCheck:
        'Run SHOW FULL PROCESSLIST during a chat, or read the slow query log. Each chat adds a row to token_usage: look at its size, indexes and triggers.',
    },
    stalls: {
      when: someFailureHasData('stalls', true),
      facts({ view, failures }) {
        const lateStatements = joinDistinct(failures, 'late');
        const allStatements = highestWithUnit(failures, 'of', 'identical statement');
        return [
          factIfDefined`${lateStatements} of ${allStatements} were delayed, by up to ${joinDistinct(failures, 'ms')} ms`,
          factIfDefined`during these stalls, nodes were slow ${highestWithUnit(failures, 'lateNodes', 'time')}, but only on requests that need the database`,
          lateLookUpsFact(view),
        ];
      },
      title: 'The shared MySQL stalls intermittently (up to {ms} ms)',
      firstCheck:
        'Run SHOW FULL PROCESSLIST several times in a row: which session is present whenever others are waiting? Then look for disk and CPU stalls on the server.',
    },
    connecting: {
      when: ({ failures }) => failures.some((judged) => dataNumber(judged, 'connectMs') > dataNumber(judged, 'statementMs')),
      title: 'The shared MySQL is slow to accept connections ({ms} ms)',
      firstCheck:
        'Check whether MySQL looks up the names of its clients (`skip_name_resolve` is off and DNS is slow). Then check its `init_connect` and its load.',
    },
  },
} as const satisfies FindingDefinition;

export const databaseTableLocked = {
  id: 'database-table-locked',
  title: 'MySQL table locked: {tables}',
  severity: 'critical',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'Run SHOW FULL PROCESSLIST as an administrator: find the session that is older than those waiting for a lock on {tables}, and end it or let it finish.',
  detect: {
    component: 'mysql',
    codes: ['table-locked', 'lock-released'],
    explains: ({ view, cases }) => [...cases.filter((judged) => hasErrorClass(judged, 'store-locked')), ...effectsOfFailedDbLookups(view)],
    facts({ view, failures }) {
      const releasedLocks = failures.filter(failsWith('lock-released'));
      const releasedLocksFact = joinDistinct(releasedLocks, ({ result }) => result.reason);
      return [mysqlSaid(failures), releasedLocksFact ?? 'other statements from this machine get a response', failedLookUpsFact(view)];
    },
    next: suggestSql('SHOW FULL PROCESSLIST'),
    comparedWith: 'same-checks',
  },
  values: { tables: listFromFailures('tables') },
  variants: {
    writes: {
      when: ({ failures }) => failures.some((judged) => !dataFlag(judged, 'blocksReads')),
      title: 'MySQL rows locked, writes wait: {tables}',
    },
    released: {
      when: someFailureHasCode('lock-released'),
      title: 'MySQL table was briefly locked: {tables}',
      severity: 'error',
      firstCheck: 'Look for a backup or a migration that ran at this time.',
    },
    harmless: {
      when: ({ view, failures }) => failures.some(failsWith('lock-released')) && failedDatabaseLookups(view).length === 0,
      severity: 'warning',
    },
  },
} as const satisfies FindingDefinition;
