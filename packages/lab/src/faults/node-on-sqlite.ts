import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { deleteSqliteFile, proveUsesSqlite } from './observe/on-sqlite.js';

/**
 * Fault: one node is configured to use a local SQLite file instead of the shared MySQL. The lab restarts it with that setting. The proof
 * checks that the file exists and that the node sends nothing to MySQL.
 */
export const nodeOnSqlite = defineFault({
  id: 'node-on-sqlite',
  title: "a node's database is a local file",
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, aisbf: { ...setup.aisbf, database: { ...setup.aisbf.database, type: 'sqlite' } } }),
  async undo({ lab, place: target }) {
    await lab.node(target).stop();
    await deleteSqliteFile(lab.node(target));
  },
  prove: ({ lab, place: target }) => proveUsesSqlite(lab, lab.node(target)),
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
