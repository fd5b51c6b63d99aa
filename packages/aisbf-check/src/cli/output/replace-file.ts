import { randomUUID } from 'node:crypto';
import { existsSync, lstatSync } from 'node:fs';
import { chmod, rename, rm, writeFile } from 'node:fs/promises';

/** The folder is not ours to write in, or the file is mounted by itself. */
const ONLY_IN_PLACE: readonly unknown[] = ['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'EXDEV', 'ENAMETOOLONG'];

/**
 * Writes a file beside its place and renames it, so that no reader sees half of it. node_exporter reads every `*.prom` at each scrape, so the
 * temporary name ends otherwise (https://github.com/prometheus/node_exporter, "Textfile Collector").
 */
export async function replaceFile(path: string, text: string): Promise<void> {
  const existing = lstatSync(path, { throwIfNoEntry: false });
  // A link, a pipe or /dev/stdout must stay what it is.
  if (existing?.isFile() === false) return writeFile(path, text);
  const temporary = `${path}.${randomUUID()}.tmp`;
  try {
    await writeFile(temporary, text, { flag: 'wx' });
    if (existing !== undefined) await chmod(temporary, existing.mode);
    await rename(temporary, path);
  } catch (error) {
    if (existsSync(temporary)) await rm(temporary);
    if (!(error instanceof Error && 'code' in error && ONLY_IN_PLACE.includes(error.code))) throw error;
    await writeFile(path, text);
  }
}
