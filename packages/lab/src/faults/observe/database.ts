import path from 'node:path';
import type { Lab } from '../../lab.js';
import type { LabNode } from '../../lab-parts.js';
import { requestWithUserToken } from './chat.js';
import { watchMysql } from './mysql-log.js';

/** Makes a node look up a token, and returns the accounts with which it queried the shared MySQL meanwhile. */
export async function mysqlAccountsUsedBy(lab: Lab, node: LabNode): Promise<readonly string[]> {
  const statements = await watchMysql(lab.mysql, () => requestWithUserToken(lab, node));
  const nodeStatements = statements.filter(({ host }) => host === node.spec.host);
  return [...new Set(nodeStatements.map(({ account }) => account))];
}

export function sqliteFile(node: LabNode): string {
  return path.join(node.home, '.aisbf', 'aisbf.db');
}
