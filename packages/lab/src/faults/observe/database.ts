import path from 'node:path';
import { LOOPBACK } from 'fake-aisbf/net';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { requestWithUserToken, testUserToken } from './chat.js';
import { watchMysql } from './mysql-log.js';

/** Makes a node look up a token, and returns the accounts with which it queried the shared MySQL meanwhile. */
export async function mysqlAccountsUsedBy(lab: Lab, node: LabNode): Promise<readonly string[]> {
  const statements = await watchMysql(lab.mysql, () => requestWithUserToken(lab, node));
  // Where all nodes share one address, only the token tells this lookup from the work of the other nodes.
  const marker = node.spec.host === LOOPBACK ? testUserToken(lab) : '';
  const nodeStatements = statements.filter(({ host, sql }) => host === node.spec.host && sql.includes(marker));
  return [...new Set(nodeStatements.map(({ account }) => account))];
}

export function sqliteFile(node: LabNode): string {
  return path.join(node.home, '.aisbf', 'aisbf.db');
}
