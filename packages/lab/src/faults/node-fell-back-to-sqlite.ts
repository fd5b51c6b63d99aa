import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { proveUsesSqlite } from './observe/on-sqlite.js';
import { cutMysql, restoreMysql, stopAndDeleteSqlite } from './sqlite-fallback.js';

/**
 * Fault: MySQL was unreachable while a node started, so the node uses a local SQLite file until its next restart, although it is
 * configured for MySQL. The lab blocks MySQL during a restart. The proof checks that the file exists and that the node sends nothing to
 * MySQL.
 */
export const nodeFellBackToSqlite = defineFault({
  id: 'node-fell-back-to-sqlite',
  title: 'MySQL was unreachable while a node started',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  async starting({ lab, place: target }) {
    await cutMysql([lab.node(target)]);
    return undefined;
  },
  started: ({ lab, place: target }) => restoreMysql([lab.node(target)]),
  undo: ({ lab, place: target }) => stopAndDeleteSqlite([lab.node(target)]),
  prove: ({ lab, place: target }) => proveUsesSqlite(lab, lab.node(target)),
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
