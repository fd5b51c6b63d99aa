import { productionSeed } from '../files/seed-sql.js';
import type { SecondMysql } from '../lab-parts.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { probeAsUser } from './observe/chat.js';
import { mysqlAccountsUsedBy } from './observe/database.js';
import { watchMysql } from './observe/mysql-log.js';

/**
 * Fault: one node uses a clone of the database on another server. Schema name, users and tokens are equal, so only a change reveals it.
 * The lab seeds a second server and restarts the node on it. The proof finds the node in the clone's query log and not in the declared
 * server's.
 */
export const nodeOnOtherDatabaseServer = defineFault<SecondMysql>({
  id: 'node-on-other-database-server',
  title: 'a node uses a clone of the database on another server',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  async starting({ lab, place: target }) {
    const clone = await lab.internals.secondMysql(lab.node(target), `clone-${target}`);
    await clone.server.script(productionSeed(lab.spec, lab.internals.secrets, lab.internals.tables));
    return clone;
  },
  setup(setup, _site, clone) {
    if (clone === undefined) return setup;
    return { ...setup, aisbf: { ...setup.aisbf, database: { ...setup.aisbf.database, mysql_port: clone.wire.port } } };
  },
  async undo({ lab, place: target }, clone) {
    if (clone === undefined) return;
    await lab.node(target).stop();
    await clone.close();
  },
  async prove({ lab, place: target }, clone) {
    const node = lab.node(target);
    const accountsOnDeclaredServer = await mysqlAccountsUsedBy(lab, node);
    if (clone === undefined)
      return { inForce: false, seen: `there is no clone; ${target} connects to MySQL as ${accountsOnDeclaredServer.join(', ')}` };
    const cloneStatements = await watchMysql(clone.server, () => probeAsUser(lab, node));
    const usesClone = cloneStatements.some(({ host }) => host === node.spec.host);
    return {
      inForce: usesClone && accountsOnDeclaredServer.length === 0,
      seen: `the clone ${usesClone ? 'logs' : 'does not log'} statements from ${target}, the declared server ${accountsOnDeclaredServer.length === 0 ? 'does not' : 'does'}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
