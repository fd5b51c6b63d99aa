import { rm } from 'node:fs/promises';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import type { FaultEvidence } from '../fault-definition.js';
import { mysqlAccountsUsedBy, sqliteFile } from './database.js';
import { nodeHasFile } from './files.js';

/** Proves that a node uses SQLite: it sends nothing to MySQL during a token lookup, and its database file exists. */
export async function proveUsesSqlite(lab: Lab, node: LabNode): Promise<FaultEvidence> {
  const accounts = await mysqlAccountsUsedBy(lab, node);
  const hasFile = await nodeHasFile(lab, node, sqliteFile(node));
  return {
    isActive: accounts.length === 0 && hasFile,
    observed: `${node.spec.id}: MySQL ${accounts.length === 0 ? 'logs no statement from it' : `logs it as ${accounts.join(', ')}`}; aisbf.db ${hasFile ? 'is' : 'is not'} in its HOME`,
  };
}

/** Deletes a node's SQLite file with its logs. The node must have stopped using it. */
export async function deleteSqliteFile(node: LabNode): Promise<void> {
  const file = sqliteFile(node);
  const paths = [file, `${file}-wal`, `${file}-shm`, `${file}-journal`];
  await Promise.all(paths.map((path) => rm(path, { force: true, recursive: true })));
}
