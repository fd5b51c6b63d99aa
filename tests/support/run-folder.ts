import assert from 'node:assert';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Vitest's global setup. It makes the folder in which test files share what is slow to build. */
export async function setup(): Promise<() => Promise<void>> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-shared-'));
  process.env['AISBF_CHECK_RUN_FOLDER'] = folder;
  return () => rm(folder, { recursive: true, force: true });
}

/** Returns a folder that `fill` has filled in this run. If two workers fill it at once, the first to finish wins. */
export async function builtOnce(name: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  const runFolder = process.env['AISBF_CHECK_RUN_FOLDER'];
  assert(runFolder !== undefined, 'vitest.config.ts must list this file under globalSetup');
  const folder = join(runFolder, name);
  if (existsSync(folder)) return folder;
  const draft = `${folder}-${randomUUID()}`;
  await mkdir(draft);
  await fill(draft);
  await rename(draft, folder).catch((error: unknown) => {
    if (!existsSync(folder)) throw error;
  });
  return folder;
}
