import { randomBytes } from 'node:crypto';
import { quoted } from '../files/seed-sql.js';
import type { SecondMysql } from '../lab-parts.js';
import type { Mariadb } from '../stores/mariadb.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { probeAsUser } from './observe/chat.js';
import { watchMysql } from './observe/mysql-log.js';

const CATCH_UP_SECONDS = 20;

/** Makes `replica` follow the lab's own server from its first statement on, and waits until it has caught up. */
async function follow(replica: Mariadb, primary: Mariadb): Promise<void> {
  const [account, password] = ['replica', randomBytes(16).toString('hex')];
  await primary.script(
    `CREATE OR REPLACE USER ${account}@'%' IDENTIFIED BY ${quoted(password)}; GRANT REPLICATION SLAVE ON *.* TO ${account}@'%'`,
  );
  const { host, port } = primary.endpoint;
  const from = `MASTER_HOST=${quoted(host)}, MASTER_PORT=${port}, MASTER_USER=${quoted(account)}, MASTER_PASSWORD=${quoted(password)}`;
  await replica.script(`SET GLOBAL server_id = 2; CHANGE MASTER TO ${from}, MASTER_USE_GTID = slave_pos; START SLAVE`);
  const [at] = await primary.root('SELECT @@gtid_binlog_pos AS position');
  const [waited] = await replica.root(`SELECT MASTER_GTID_WAIT(?, ${CATCH_UP_SECONDS}) AS ended`, [String(at?.['position'] ?? '')]);
  if (Number(waited?.['ended']) === 0) return;
  const [status] = await replica.root('SHOW SLAVE STATUS');
  const why = String(status?.['Last_Error'] || status?.['Last_IO_Error'] || `it did not catch up in ${CATCH_UP_SECONDS} s`);
  throw new Error(`Failed to replicate the lab's database: ${why}. Please see the log of the replica.`);
}

/** As after a failover that one node missed: it goes on with a server that is a replica now, takes no writes and lags behind. */
export const nodeOnLaggingReplica = defineFault<SecondMysql>({
  id: 'node-on-lagging-replica',
  title: 'a node uses a read-only replica that lags behind',
  released: true,
  engine: 'native',
  at: 'node',
  ranges: { lagSeconds: [8, 40] },
  nodes: (_spec, target) => [target],
  async starting({ lab, place: target }) {
    const replica = await lab.internals.secondMysql(lab.node(target), `replica-${target}`);
    await follow(replica.server, lab.mysql);
    return replica;
  },
  setup(setup, _site, replica) {
    if (replica === undefined) return setup;
    return { ...setup, aisbf: { ...setup.aisbf, database: { ...setup.aisbf.database, mysql_port: replica.wire.port } } };
  },
  // A node that starts wants to create its tables, so that it would not start on a server without writes.
  async started({ drawn }, replica) {
    const delay = Math.round(drawn('lagSeconds'));
    await replica?.server.script(`STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = ${delay}; START SLAVE; SET GLOBAL read_only = 1`);
  },
  async undo({ lab, place: target }, replica) {
    if (replica === undefined) return;
    await lab.node(target).stop();
    await replica.close();
  },
  async prove({ lab, place: target }, replica) {
    if (replica === undefined) return { inForce: false, seen: 'there is no replica' };
    const node = lab.node(target);
    const heard = await watchMysql(replica.server, () => probeAsUser(lab, node));
    const [status] = await replica.server.root('SHOW SLAVE STATUS');
    const [delay, runs] = [Number(status?.['SQL_Delay'] ?? 0), status?.['Slave_SQL_Running'] === 'Yes'];
    const isHeard = heard.some(({ host }) => host === node.spec.host);
    return {
      inForce: isHeard && runs && delay > 0,
      seen: `the replica ${isHeard ? 'hears' : 'does not hear'} ${target}, and ${runs ? `lags ${delay} s behind` : 'does not replicate'}`,
    };
  },
  expect: (spec, target) => expected(symptoms.notVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
