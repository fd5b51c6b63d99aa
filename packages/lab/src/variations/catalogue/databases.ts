import { LOOPBACK } from 'fake-aisbf/net';
import { mysqlAccountsUsedBy } from '../../faults/observe/database.js';
import { READ_ONLY_MYSQL_ACCOUNT, WRITING_MYSQL_ACCOUNT } from '../../generated-files/secrets.js';
import { changeDatabase, declareNodes } from '../changes.js';
import { GALERA_LIBRARY } from '../programs.js';
import { databaseConfirms } from '../proofs/stores.js';
import { haproxy } from '../proxies/haproxy.js';
import { startProxy, upstreamAt } from '../proxies/start-proxy.js';
import type { VariationContext, VariationGroup } from '../variation.js';
import { proxysql } from './proxysql.js';

const SECONDS_PER_DAY = 86_400;
const SUMMER_TIME_DAYS = 180;

/** Sets global MySQL variables, which apply to new connections. The revert resets them to their defaults. */
function setGlobal(context: VariationContext, values: Readonly<Record<string, string | number>>): Promise<void> {
  const settings = Object.entries(values);
  const change = settings.map(([name, value]) => `SET GLOBAL ${name} = ${value}`).join('; ');
  const undo = settings.map(([name]) => `SET GLOBAL ${name} = DEFAULT`).join('; ');
  return changeDatabase(context, change, undo);
}

/**
 * Switches MySQL to a time zone whose clocks were just put back, so that the current local time occurs twice. The server caches zones by
 * name, so each call uses a new name.
 */
async function endSummerTime(context: VariationContext): Promise<void> {
  const now = Math.floor(Date.now() / 1000);
  const summerStart = now - SUMMER_TIME_DAYS * SECONDS_PER_DAY;
  const summerEnd = now - 60 * context.chosenValue('minutesAgo');
  await context.lab.mysql.script(`USE mysql;
    INSERT INTO time_zone (Use_leap_seconds) VALUES ('N');
    SET @zone = LAST_INSERT_ID();
    INSERT INTO time_zone_name VALUES ('Lab/${now}', @zone);
    INSERT INTO time_zone_transition_type VALUES (@zone, 0, 3600, 0, 'CET'), (@zone, 1, 7200, 1, 'CEST');
    INSERT INTO time_zone_transition VALUES (@zone, ${summerStart}, 1), (@zone, ${summerEnd}, 0)`);
  await setGlobal(context, { time_zone: `'Lab/${now}'` });
}

const GALERA_ARGS = [
  '--wsrep-on=ON',
  `--wsrep-provider=${GALERA_LIBRARY}`,
  '--wsrep-cluster-address=gcomm://',
  `--wsrep-node-address=${LOOPBACK}`,
  `--wsrep-provider-options=gmcast.listen_addr=tcp://${LOOPBACK}:0;gcache.size=8M`,
  '--binlog-format=ROW',
  '--innodb-autoinc-lock-mode=2',
];

export const databases: VariationGroup = {
  title: 'Databases',
  variations: [
    {
      id: 'oracle-mysql',
      title: "the database is Oracle's MySQL",
      needs: ['mysql'],
      fakeOnly: true,
      ownLab: { mysql: { program: 'mysql' } },
      excludes: ['node-on-lagging-replica'],
      proof: databaseConfirms("VERSION() NOT LIKE '%MariaDB%'"),
    },
    {
      id: 'galera',
      title: 'the database is a Galera cluster of one member',
      needs: ['galera'],
      ownLab: { mysql: { args: GALERA_ARGS } },
      // This fault is harmless here, because Galera ends the transaction that a schema change would wait for.
      masks: ['mysql-table-locked'],
      proof: databaseConfirms('@@wsrep_on'),
    },
    {
      id: 'database-behind-proxy',
      title: 'nodes reach the database through HAProxy, so all come from one address',
      needs: ['haproxy'],
      // These faults cannot be verified here, because their proofs identify a node by its address.
      excludes: ['node-on-other-database', 'node-keeps-tokens', 'node-keeps-user-config'],
      async apply(context) {
        const { mysql, nodes } = context.lab;
        const { port } = await startProxy(context, haproxy({ mode: 'tcp' }), [upstreamAt('mysql', mysql.endpoint.port)]);
        for (const { wires } of nodes) {
          wires.mysql.retarget({ host: LOOPBACK, port });
          context.onRevert(() => wires.mysql.retarget(mysql.endpoint));
        }
        declareNodes(context, () => ({ mysqlHost: LOOPBACK }));
      },
      proof: {
        async run({ lab }) {
          const accounts = await mysqlAccountsUsedBy(lab, lab.node('aisbf-1'));
          const inForce = accounts.length === 0 || lab.node('aisbf-1').spec.host === LOOPBACK;
          return { inForce, seen: `${accounts.length} accounts come from the first node's address` };
        },
      },
    },
    proxysql,
    {
      id: 'autocommit-off',
      title: "sessions of the cluster file's own accounts begin with `autocommit` off",
      excludes: ['mysql-slow'],
      // `init_connect` runs for each new session. The expression is 0 only for the two accounts of the cluster file.
      apply: (context) =>
        setGlobal(context, {
          init_connect: `'SET autocommit = USER() NOT RLIKE ''^(${READ_ONLY_MYSQL_ACCOUNT}|${WRITING_MYSQL_ACCOUNT})@'''`,
        }),
      proof: databaseConfirms("@@init_connect LIKE '%autocommit%'"),
    },
    {
      id: 'safe-updates',
      title: 'the database refuses `UPDATE` and `DELETE` without a key',
      apply: (context) => setGlobal(context, { sql_safe_updates: 1 }),
      proof: databaseConfirms('@@global.sql_safe_updates'),
    },
    {
      id: 'database-time-zone',
      title: 'the database keeps local time',
      ranges: { hoursAhead: [1, 12] },
      apply: (context) => setGlobal(context, { time_zone: `'+${context.chosenValue('hoursAhead')}:30'` }),
      proof: databaseConfirms("@@time_zone LIKE '+%:30'"),
    },
    {
      id: 'summer-time-ends',
      title: 'daylight saving time has just ended for the database, so the current hour occurs twice',
      ranges: { minutesAgo: [5, 40] },
      apply: endSummerTime,
      // Converting the ambiguous local time back to a timestamp yields its first occurrence, 1 hour ago.
      proof: databaseConfirms('UNIX_TIMESTAMP() - UNIX_TIMESTAMP(CONCAT(NOW())) = 3600'),
    },
    {
      id: 'strict-sql-mode',
      title: 'the database runs with `ANSI_QUOTES`, `ONLY_FULL_GROUP_BY` and `TRADITIONAL`',
      apply: (context) => setGlobal(context, { sql_mode: "'ANSI_QUOTES,ONLY_FULL_GROUP_BY,TRADITIONAL'" }),
      proof: databaseConfirms("@@sql_mode LIKE '%ANSI_QUOTES%'"),
    },
    {
      id: 'database-closes-idle',
      title: 'the database closes idle connections within seconds',
      ranges: { seconds: [3, 12] },
      // These faults are harmless here, because they need idle connections to stay open.
      masks: ['mysql-connection-limit', 'nodes-account-connection-limit', 'mysql-table-locked'],
      apply: (context) => setGlobal(context, { wait_timeout: context.chosenValue('seconds') }),
      proof: databaseConfirms('@@global.wait_timeout <= 12'),
    },
  ],
};
