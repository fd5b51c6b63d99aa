import { productionSeed } from '../files/seed-sql.js';
import type { SecondMysql } from '../lab-parts.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { probeAsUser } from './observe/chat.js';
import { accountsSeen } from './observe/database.js';
import { watchMysql } from './observe/mysql-log.js';

/** A second server with a schema of the same name, the same users and the same tokens: only a change tells them apart. */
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
    const declared = await accountsSeen(lab, node);
    if (clone === undefined) return { inForce: false, seen: `there is no clone; MySQL hears ${target} as ${declared.join(', ')}` };
    const there = await watchMysql(clone.server, () => probeAsUser(lab, node));
    const heard = there.some(({ host }) => host === node.spec.host);
    return {
      inForce: heard && declared.length === 0,
      seen: `the clone ${heard ? 'hears' : 'does not hear'} ${target}, the declared server ${declared.length === 0 ? 'does not' : 'does'}`,
    };
  },
  expect: (spec, target) => expected(symptoms.notVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
