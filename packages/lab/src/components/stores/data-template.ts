import { lstatSync } from 'node:fs';
import { cp, mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { MysqlProgram } from './mysql-program.js';

/**
 * Returns a freshly initialised MySQL data folder, which labs copy. The template is cached for each user and server version.
 * The template is built as a draft in the lab's folder and then renamed, so that no other process sees it half finished.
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
    const why = cause instanceof Error ? cause.message : String(cause);
    const advice = 'Please correct that, or start the lab in containers with --engine docker.';
    throw new Error(`Failed to make a data folder for ${program.server} ${program.version}: ${why}\n${advice}`, { cause });
  }
  try {
    await rename(draft, cached);
    return cached;
  } catch {
    // Another process may have created the template first. If the cached path belongs to another user, this lab uses its draft.
    return isFolderOwnedBy(user, cached) ? cached : draft;
  }
}

export async function copyTemplate(template: string, dataDir: string): Promise<void> {
  // A previous server may have left state in this folder, such as replication settings. The new server must not resume that state.
  await rm(dataDir, { recursive: true, force: true });
  await cp(template, dataDir, { recursive: true });
}

/** The owner matters, because anyone can create a folder in a shared location. */
function isFolderOwnedBy(user: number, path: string): boolean {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  return stat?.isDirectory() === true && stat.uid === user;
}
