import assert from 'node:assert';
import { existsSync } from 'node:fs';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lock } from 'proper-lockfile';

const LOCK_MS = 600_000;

/** Vitest's global setup. It makes the folder in which test files share what is slow to build. */
export async function setup(): Promise<() => Promise<void>> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-shared-'));
  process.env['AISBF_CHECK_RUN_FOLDER'] = folder;
  return () => rm(folder, { recursive: true, force: true });
}

/** Returns a folder that `fill` has filled in this run. A worker that asks while another one fills it waits. */
export async function builtOnce(name: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  const runFolder = process.env['AISBF_CHECK_RUN_FOLDER'];
  assert(runFolder !== undefined, 'vitest-settings.ts must list this file under globalSetup');
  const folder = join(runFolder, name);
  const release = await lock(folder, {
    realpath: false,
    stale: LOCK_MS,
    retries: { retries: LOCK_MS / 200, minTimeout: 200, maxTimeout: 200 },
  });
  try {
    if (!existsSync(folder)) {
      const draft = await mkdtemp(`${folder}-`);
      await fill(draft);
      await rename(draft, folder);
    }
    return folder;
  } finally {
    await release();
  }
}
