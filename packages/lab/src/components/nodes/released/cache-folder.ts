import { accessSync, constants, mkdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import process from 'node:process';
import { attempt } from 'es-toolkit';

function userCacheFolder(): string {
  const xdgCacheHome = process.env['XDG_CACHE_HOME'];
  return join(xdgCacheHome?.startsWith('/') ? xdgCacheHome : join(homedir(), '.cache'), 'aisbf-check');
}

/**
 * Returns the variable that makes fake nodes and providers keep their compiled code, if the user's cache is writable.
 * A temporary folder is no fallback, because another user could put code into it.
 */
export function compileCacheEnv(): Readonly<Record<string, string>> {
  // An account in a container may have no home folder.
  const [, folder] = attempt(userCacheFolder);
  return folder !== null && isAbsolute(folder) && canWrite(folder) ? { FAKE_AISBF_COMPILE_CACHE: join(folder, 'compiled') } : {};
}

/**
 * Returns the folder that keeps installed AISBF releases between labs: `$XDG_CACHE_HOME/aisbf-check` or `~/.cache/aisbf-check`, with a
 * per-user temporary folder as the fallback.
 * @throws if neither is writable
 */
export function cacheFolder(): string {
  const candidates = [userCacheFolder(), join(tmpdir(), `aisbf-check-cache-${process.getuid?.() ?? 0}`)];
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
