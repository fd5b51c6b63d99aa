import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../record/record-error.js';

/** When a process began, so that a later one of the same number is not taken for it; empty where the system does not say. */
function beganAt(pid: number): string {
  try {
    // The name in parentheses may hold spaces. The start is the 22nd field, the 20th after it.
    return (
      readFileSync(`/proc/${pid}/stat`, 'utf8')
        .replace(/^.*\) /s, '')
        .split(' ')[19] ?? ''
    );
  } catch {
    return '';
  }
}

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // Somebody else's process may not be signalled, and is there.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
};

/** Removes the folders of sessions that have ended. */
function clearOld(folder: string): void {
  for (const name of readdirSync(folder)) {
    const pid = Number(name.split('-')[0]);
    if (!Number.isInteger(pid) || pid <= 0 || !isAlive(pid)) rmSync(join(folder, name), { recursive: true, force: true });
  }
}

export interface SessionOwner {
  /** The id of Vitest's main process. */
  readonly pid: number;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly say: (text: string) => void;
  /** Registers the removal of a temporary folder. */
  readonly onEnd: (remove: () => void) => void;
}

/** The folder that all parts of this Vitest process share. Without a writable cache it is a temporary one of this call alone. */
export function sessionFolder({ pid, env, say, onEnd }: SessionOwner): string {
  try {
    const all = join(env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'aisbf-check', 'suites');
    const folder = join(all, `${pid}-${beganAt(pid)}`);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    clearOld(all);
    return folder;
  } catch (error) {
    say(`Failed to share the run with other test files: ${messageOf(error)}. Please set XDG_CACHE_HOME to a writable folder.\n`);
    const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-suite-'));
    onEnd(() => rmSync(folder, { recursive: true, force: true }));
    return folder;
  }
}
