import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { proveUsesSqlite } from './observe/on-sqlite.js';
import { cutMysql, restoreMysql, stopAndDeleteSqlite } from './sqlite-fallback.js';

/**
 * Fault: MySQL was unreachable while the nodes started, so each fell back to a local SQLite file. Comparing nodes does not reveal this,
 * because all behave alike. The lab blocks MySQL during a restart. The proof checks that every node has the file and sends nothing to
 * MySQL.
 */
export const allNodesFellBack = defineFault({
  id: 'all-nodes-fell-back',
  title: 'every node has fallen back from MySQL to a local SQLite file',
  released: true,
  at: 'none',
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  async starting({ lab }) {
    await cutMysql(lab.nodes);
    return undefined;
  },
  started: ({ lab }) => restoreMysql(lab.nodes),
  undo: ({ lab }) => stopAndDeleteSqlite(lab.nodes),
  async prove({ lab }) {
    const seen: string[] = [];
    let inForce = true;
    for (const node of lab.nodes) {
      const proof = await proveUsesSqlite(lab, node);
      seen.push(proof.seen);
      inForce &&= proof.inForce;
    }
    return { inForce, seen: seen.join('; ') };
  },
  expect: () => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.everything),
});
