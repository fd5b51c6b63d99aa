import type { LabNode } from '../../model/lab-parts.js';
import { deleteSqliteFile } from '../observe/on-sqlite.js';

/** Blocks the nodes' connections to MySQL. A node that starts now falls back to SQLite and stays there until it is restarted. */
export async function cutMysql(nodes: readonly LabNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.wires.mysql.refuse()));
}

/** Unblocks MySQL. Nodes that have fallen back to SQLite do not notice. */
export async function restoreMysql(nodes: readonly LabNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.wires.mysql.revert()));
}

/** Stops the nodes and deletes their SQLite files, so that their next start is clean. */
export async function stopAndDeleteSqlite(nodes: readonly LabNode[]): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      await node.stop();
      await deleteSqliteFile(node);
    }),
  );
}
