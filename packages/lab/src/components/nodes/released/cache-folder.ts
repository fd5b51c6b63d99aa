import { accessSync, constants, mkdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';

/**
 * Returns the folder that keeps installed AISBF releases between labs: `$XDG_CACHE_HOME/aisbf-check` or `~/.cache/aisbf-check`, with a
 * per-user temporary folder as the fallback.
 * @throws if neither is writable
 */
export function cacheFolder(): string {
  const xdgCacheHome = process.env['XDG_CACHE_HOME'];
  const userCache = xdgCacheHome?.startsWith('/') ? xdgCacheHome : join(homedir(), '.cache');
  const candidates = [join(userCache, 'aisbf-check'), join(tmpdir(), `aisbf-check-cache-${process.getuid?.() ?? 0}`)];
  const found = candidates.find(canWrite);
  if (found !== undefined) return found;
  throw new Error(
    `Failed to find a folder for released AISBF: ${candidates.join(' and ')} cannot be written to. Please set XDG_CACHE_HOME to one that can.`,
  );
}

function canWrite(folder: string): boolean {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    accessSync(folder, constants.W_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
