import {
  casesOf,
  count,
  dataIs,
  failsWith,
  flag,
  hasCode,
  hasErrorClass,
  isNodesOwnError,
  isOfCheck,
  passed,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { fact, fromFailures, listed, quantity } from '../../describe/fact-text.js';
import { failedLookUpsFact } from '../../describe/store-text.js';
import { hasNode } from '../../facts/case-kinds.js';
import { effectsOfFailedLookUps, failedLookUps, isLate, unresponsiveStoreOf } from '../../facts/look-ups.js';
import { storeSaid } from '../../facts/store-errors.js';
import { settingSuspect } from '../../facts/suspects.js';
import type { FindingDefinition, Match } from '../definition.js';
import { blockedCases } from '../effects.js';
import { areAllFailures, someFailureHas, someFailureIs } from '../match-queries.js';
import { runMysql } from '../next-commands.js';

// Defines the findings for a MySQL server that is slow, locked, read-only or out of connections.
// In `detect`, `codes` and `where` select the `failures`, which are grouped by `component`. `when` must hold for such a group (a `Match`).
// `explains` adds test cases that are only side effects. `facts` are lines of evidence; a line with a missing value is dropped.
// `variants` override parts of a finding, either `when` a condition holds or with a `detect` of their own.

const isDatabaseState = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'database-state');

/** True if the test case checks that one node uses the shared database. */
const isNodeDatabaseProof = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'shared-database') && hasNode(testCase);

const isReadOnlyServer = (testCase: JudgedCase): boolean => isDatabaseState(testCase) && flag(testCase, 'readOnly');

/** True if only one account hit its own limit (errors 1226 and 1203), and the server's counter shows no refused connections. */
const isLimitOfAccount = ({ failures }: Match): boolean =>
  failures.every((testCase) => storeSaid(testCase, /has exceeded the|'max_user_connections'/) && count(testCase, 'refused') === 0);

const mysqlSaid = (failures: readonly JudgedCase[]): string | undefined => fact`MySQL said: ${listed(failures, 'message')}`;

/** Returns a line of evidence about late database lookups. The line names nodes, so it reports none unless a late request has a known node. */
function lateLookUpsFact(view: RunView): string {
  const late = failedLookUps(view).filter(isLate);
  return failedLookUpsFact(view, late.some(hasNode) ? late : []);
}

function effectsOfSlowDatabase(match: Match): readonly JudgedCase[] {
  const { view, cases } = match;
  // A node writes the usage of every chat to its database, so any request can be late. Errors have another cause.
  const late = cases.filter(isLate);
  return [
    ...late,
    ...(late.length > 0 ? blockedCases(match) : []),
    ...(cases.some((testCase) => flag(testCase, 'stalls')) ? casesOf(view, 'node-health').filter(failsWith('pauses')) : []),
  ];
}

export const databaseConnectionLimit = {
  id: 'database-connection-limit',
  title: 'The shared MySQL accepts no more connections',
  severity: 'critical',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "See who holds the connections: list the sessions by user and host. Compare their number with `max_connections` and with the account's own limit.",
  detect: {
    component: 'mysql',
    codes: ['connection-limit'],
    where: isDatabaseState,
    explains: ({ view, cases }) => [
      ...cases.filter((testCase) => hasErrorClass(testCase, 'store-connection-limit')),
      ...effectsOfFailedLookUps(view),
    ],
    facts({ view, failures }) {
      const refusing = failures.filter((testCase) => count(testCase, 'refused') > 0);
      const limited = failures.filter((testCase) => count(testCase, 'maxConnections') > 0);
      return [
        fact`${mysqlSaid(failures)} (to ${listed(failures, 'setting')})` ?? mysqlSaid(failures),
        fact`by its own count it refused ${quantity(refusing, 'refused', 'connection')} during this run`,
        fact`${listed(limited, 'openConnections')} connections were open at the end, of ${listed(limited, 'maxConnections')}`,
        failedLookUpsFact(view),
      ];
    },
    next: runMysql('SELECT user, host, command, time FROM information_schema.processlist ORDER BY user, host'),
    comparedWith: 'same-checks',
  },
  values: { setting: fromFailures('setting') },
  variants: {
    account: {
      when: isLimitOfAccount,
      next: runMysql('SELECT user, host, max_connections, max_user_connections FROM mysql.user'),
      title: 'The MySQL account in {setting} has reached its own limit',
      firstCheck: 'Run `SHOW CREATE USER` for that account, and compare the quoted limit with the connections that its clients open.',
    },
    // Only this tool's own account is at its limit, and the nodes are not affected.
    'account-of-this-run': {
      when: (match) =>
        isLimitOfAccount(match) && !someFailureHas('setting', 'mysql.nodesAccount')(match) && failedLookUps(match.view).length === 0,
      suspects: ({ failures }) => [settingSuspect(listed(failures, 'setting') ?? '')],
      explains: ({ cases }) =>
        cases.filter(
          (testCase) =>
            unresponsiveStoreOf(testCase) === 'mysql' ||
            isOfCheck(testCase, 'shared-database') ||
            hasErrorClass(testCase, 'store-connection-limit'),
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
    "Find who sends KILL: a watchdog such as pt-kill, an event (`SHOW EVENTS`), a proxy. Watch `SHOW GLOBAL STATUS LIKE 'Com_kill'`.",
  outranks: ['database-unreachable', 'no-node-reaches-database'],
  detect: {
    component: 'mysql',
    codes: ['connections-killed', 'statements-aborted', 'restarted'],
    explains: (match) => [
      ...match.cases.filter(
        (testCase) => isNodesOwnError(testCase) || unresponsiveStoreOf(testCase) === 'mysql' || hasCode(testCase, 'query-failed'),
      ),
      ...match.cases.filter(failsWith('usage-not-written', 'usage-lost')),
      ...blockedCases(match),
      ...effectsOfFailedLookUps(match.view),
    ],
    comparedWith: 'same-checks',
  },
  variants: {
    'time-limit': {
      when: someFailureIs('statements-aborted'),
      title: 'MySQL aborts statements at their time limit, and nodes fail',
      firstCheck: "Compare `max_statement_time` (MySQL: `max_execution_time`), also of the nodes' account, with the slow query log.",
    },
    restarted: {
      when: someFailureIs('restarted'),
      title: 'The shared MySQL restarted during the run',
      firstCheck: 'Read the error log of MySQL for the reason: out of memory, a crash, maintenance. Then run again.',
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
  firstCheck:
    "Compare the host in the nodes' aisbf.json with the server that is the primary now. After a failover the former primary stays read-only.",
  outranks: ['no-node-uses-the-database'],
  detect: {
    component: 'mysql',
    codes: ['read-only'],
    where: isDatabaseState,
    explains: ({ view, cases }) => [
      ...cases.filter((testCase) => isNodeDatabaseProof(testCase) || hasErrorClass(testCase, 'store-read-only')),
      ...effectsOfFailedLookUps(view),
    ],
    facts: ({ view, failures }) => [mysqlSaid(failures), failedLookUpsFact(view)],
    next: runMysql('SELECT @@hostname, @@read_only', 'mysql.url'),
    comparedWith: 'same-checks',
  },
  variants: {
    replica: {
      // The test that sends a chat (`spends`) found its usage row. A row that arrives in a read-only server must have been replicated.
      when: ({ view }) => casesOf(view, 'shared-database').some((testCase) => dataIs(testCase, 'rung', 'spends') && passed(testCase)),
      suspects: ({ failures }) => [settingSuspect(listed(failures, 'setting') ?? '')],
      facts: ({ view, failures }) => [
        mysqlSaid(failures),
        'usage rows of the nodes arrive there: they write to another server, which it follows',
        failedLookUpsFact(view),
      ],
      title: '{suspect} names a read-only replica',
      symptom: null,
      fix: 'harness',
      firstCheck: 'Write the address of the primary, to which the nodes write, into {suspect}.',
    },
    'by-its-variables': {
      // The server's variables say that it is read-only, and no usage row arrives. Either the nodes cannot write, or `mysql.url` names a
      // lagging replica, which is therefore a second suspect (rival).
      detect: {
        component: 'mysql',
        codes: ['usage-not-written'],
        when: (match) => match.cases.some(isReadOnlyServer) && areAllFailures(match, match.cases.filter(isNodeDatabaseProof)),
        attribution: 'aliased',
        rivals: () => [[settingSuspect('mysql.url')]],
        explains: ({ view, cases }) => [...cases.filter(isReadOnlyServer), ...effectsOfFailedLookUps(view)],
        facts: ({ view }) => [
          'the server of mysql.url is read-only, and completions through no node leave a usage row there',
          failedLookUpsFact(view),
        ],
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
  firstCheck: 'Look at the load of the MySQL server: CPU, disk, long statements in SHOW FULL PROCESSLIST.',
  detect: {
    component: 'mysql',
    codes: ['slow'],
    where: isDatabaseState,
    explains: effectsOfSlowDatabase,
    facts: ({ view, failures }) => [
      fact`SELECT 1 takes ${listed(failures, 'statementMs')} ms (median), a new connection at least ${listed(failures, 'connectMs')} ms`,
      fact`nodes take at least ${listed(failures, 'lookUpMs')} ms for requests that need the database, and ${listed(failures, 'otherMs')} ms for others`,
      lateLookUpsFact(view),
    ],
    comparedWith: 'same-checks',
  },
  values: { ms: fromFailures('ms') },
  variants: {
    stalls: {
      when: someFailureHas('stalls', true),
      facts: ({ view, failures }) => [
        fact`${listed(failures, 'late')} of ${quantity(failures, 'of', 'equal statement')} were late, by up to ${listed(failures, 'ms')} ms`,
        fact`nodes were late ${quantity(failures, 'lateNodes', 'time')} then, for requests that need the database only`,
        lateLookUpsFact(view),
      ],
      title: 'The shared MySQL stalls intermittently (up to {ms} ms)',
      firstCheck:
        "Run SHOW FULL PROCESSLIST several times in a row: which session is there each time that others wait? Then look for pauses of the server's disk and processor.",
    },
    connecting: {
      when: ({ failures }) => failures.some((testCase) => count(testCase, 'connectMs') > count(testCase, 'statementMs')),
      title: 'The shared MySQL is slow to accept connections ({ms} ms)',
      firstCheck:
        'Check whether MySQL looks up the names of its clients (`skip_name_resolve` is off and DNS is slow), its `init_connect`, and its load.',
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
    explains: ({ view, cases }) => [
      ...cases.filter((testCase) => hasErrorClass(testCase, 'store-locked')),
      ...effectsOfFailedLookUps(view),
    ],
    facts: ({ view, failures }) => [
      mysqlSaid(failures),
      listed(failures.filter(failsWith('lock-released')), ({ verdict }) => verdict.reason) ?? 'other statements get a response from here',
      failedLookUpsFact(view),
    ],
    next: runMysql('SHOW FULL PROCESSLIST'),
    comparedWith: 'same-checks',
  },
  values: { tables: fromFailures('tables') },
  variants: {
    writes: {
      when: ({ failures }) => failures.some((testCase) => !flag(testCase, 'blocksReads')),
      title: 'MySQL rows locked, writes wait: {tables}',
    },
    released: {
      when: someFailureIs('lock-released'),
      title: 'MySQL table was locked for a moment: {tables}',
      severity: 'error',
      firstCheck: 'Look for a backup or a migration that ran at this time.',
    },
    harmless: {
      when: ({ view, failures }) => failures.some(failsWith('lock-released')) && failedLookUps(view).length === 0,
      severity: 'warning',
    },
  },
} as const satisfies FindingDefinition;
