import { lstatSync } from 'node:fs';
import { cp, mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { MysqlProgram } from './mysql-program.js';

/**
 * Returns a freshly initialised MySQL data folder for labs to copy. It is cached beside the labs' folders, per user and server version.
 * It is built inside the lab's folder and then renamed, so that no other process sees it half finished.
 */
export async function mysqlDataTemplate(program: MysqlProgram, labDir: string): Promise<string> {
  const user = process.getuid?.() ?? 0;
  const cached = join(dirname(labDir), `aisbf-check-cache-${user}-${program.version.replaceAll(/[^\w.-]/g, '_')}`);
  if (isFolderOwnedBy(user, cached)) return cached;
  const draft = join(labDir, `template-${process.hrtime.bigint()}`);
  const tmpDir = `${draft}.tmp`;
  await mkdir(tmpDir, { recursive: true });
  try {
    await program.initialise(draft, tmpDir);
  } catch (cause) {
    throw new Error(`Failed to make a data folder for ${program.server} ${program.version}. Please see the cause.`, { cause });
  }
  try {
    await rename(draft, cached);
    return cached;
  } catch {
    // Another process was faster, or another user owns that name. In the second case this lab uses its own draft.
    return isFolderOwnedBy(user, cached) ? cached : draft;
  }
}

/** Replaces a server's data folder with a copy of the template. */
export async function copyTemplate(template: string, dataDir: string): Promise<void> {
  // An earlier server of the same name may have left state, such as its replication settings, that this one would resume.
  await rm(dataDir, { recursive: true, force: true });
  await cp(template, dataDir, { recursive: true });
}

/** Whether the path is a folder that this user owns. The owner matters, because anyone can create a folder in a shared location. */
function isFolderOwnedBy(user: number, path: string): boolean {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  return stat?.isDirectory() === true && stat.uid === user;
}
