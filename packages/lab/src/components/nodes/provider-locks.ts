/** From release 0.100.0 on, a node locks a provider that returns 401 or 403. The lock has no end, and survives a restart. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { LabNode } from '../../model/lab-parts.js';

const lockFileOf = ({ home }: LabNode): string => join(home, '.aisbf', 'needs_reauth.json');

export async function hasProviderLock(node: LabNode): Promise<boolean> {
  const text = await readFile(lockFileOf(node), 'utf8').catch(() => '');
  return text.includes('fingerprint');
}

/** The locks end only with the node's next start, because it also keeps them in memory. */
export const deleteProviderLocks = (node: LabNode): Promise<void> => rm(lockFileOf(node), { force: true });
