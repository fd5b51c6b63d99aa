import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** Builds a folder under a temporary name and then renames it. If another process finishes first, its folder is used. */
export async function buildAtomically(target: string, build: (draft: string) => Promise<void>): Promise<void> {
  await mkdir(join(target, '..'), { recursive: true });
  const draft = await mkdtemp(`${target}.draft-`);
  try {
    await build(draft);
    await rename(draft, target).catch((cause: unknown) => {
      if (!existsSync(target)) throw cause;
    });
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}
