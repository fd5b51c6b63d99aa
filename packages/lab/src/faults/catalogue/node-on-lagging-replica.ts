import { randomBytes } from 'node:crypto';
import {
  defineFault,
  expectedFinding,
  type Mariadb,
  needs,
  onlyTargetNode,
  requestWithUserToken,
  type SecondMysql,
  sqlStringLiteral,
  suspect,
  symptoms,
  watchMysql,
} from '../toolkit.js';

const CATCH_UP_SECONDS = 20;

/** Resolves when the replica has caught up. The two servers need different server ids. */
export async function startReplication(replica: Mariadb, primary: Mariadb): Promise<void> {
  const account = 'replica';
  const password = randomBytes(16).toString('hex');
  await primary.script(
    `CREATE OR REPLACE USER ${account}@'%' IDENTIFIED BY ${sqlStringLiteral(password)}; GRANT REPLICATION SLAVE ON *.* TO ${account}@'%'`,
  );
  const { host, port } = primary.endpoint;
  const source = `MASTER_HOST=${sqlStringLiteral(host)}, MASTER_PORT=${port}, MASTER_USER=${sqlStringLiteral(account)}, MASTER_PASSWORD=${sqlStringLiteral(password)}`;
  await replica.script(`CHANGE MASTER TO ${source}, MASTER_USE_GTID = slave_pos; START SLAVE`);
  const [binlog] = await primary.root('SELECT @@gtid_binlog_pos AS position');
  // MASTER_GTID_WAIT returns 0 once the replica has reached the primary's position.
  const [waitResult] = await replica.root(`SELECT MASTER_GTID_WAIT(?, ${CATCH_UP_SECONDS}) AS ended`, [String(binlog?.['position'] ?? '')]);
  if (Number(waitResult?.['ended']) === 0) return;
  const [status] = await replica.root('SHOW SLAVE STATUS');
  const reason = String(status?.['Last_Error'] || status?.['Last_IO_Error'] || `it did not catch up in ${CATCH_UP_SECONDS} s`);
  throw new Error(`Failed to replicate the lab's database: ${reason}. Please see the log of the replica.`);
}

/** One node missed a failover and still uses a server that is now a lagging, read-only replica. */
export const nodeOnLaggingReplica = defineFault<SecondMysql>({
  id: 'node-on-lagging-replica',
  title: 'a node uses a read-only replica that lags behind',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'node',
  requires: [needs.tokenLookups],
  randomParameters: { lagSeconds: { min: 8, max: 40, integer: true } },
  nodesToRestart: onlyTargetNode,
  async injectBeforeNodesStart({ lab, target }) {
    const replica = await lab.internals.secondMysql(lab.node(target), `replica-${target}`);
    await replica.server.script('SET GLOBAL server_id = 2');
    await startReplication(replica.server, lab.mysql);
    return replica;
  },
  editNodeConfig(config, _context, replica) {
    if (replica === undefined) return config;
    return { ...config, aisbf: { ...config.aisbf, database: { ...config.aisbf.database, mysql_port: replica.wire.port } } };
  },
  // The replica becomes read-only only after the node has started, because a starting node creates its tables.
  async injectAfterNodesStart({ parameter }, replica) {
    const delaySeconds = Math.round(parameter('lagSeconds'));
    await replica?.server.script(`STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = ${delaySeconds}; START SLAVE; SET GLOBAL read_only = 1`);
  },
  async revert({ lab, target }, replica) {
    if (replica === undefined) return;
    await lab.node(target).stop();
    await replica.close();
  },
  async proveActive({ lab, target }, replica) {
    if (replica === undefined) return { isActive: false, observed: 'there is no replica' };
    const node = lab.node(target);
    const statements = await watchMysql(replica.server, () => requestWithUserToken(lab, node));
    const [status] = await replica.server.root('SHOW SLAVE STATUS');
    const delaySeconds = Number(status?.['SQL_Delay'] ?? 0);
    const isReplicating = status?.['Slave_SQL_Running'] === 'Yes';
    const isUsedByNode = statements.some(({ host }) => host === node.spec.host);
    return {
      isActive: isUsedByNode && isReplicating && delaySeconds > 0,
      observed: `the replica ${isUsedByNode ? 'logs' : 'logs no'} statements from ${target}, and ${isReplicating ? `lags ${delaySeconds} s behind` : 'does not replicate'}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
