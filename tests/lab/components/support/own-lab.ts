import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

export interface OwnedLab {
  readonly owner: ChildProcess;
  readonly dir: string;
}

/** Starts a lab in a separate owner process, which then keeps running (`stay`) or exits (`leave`). */
export async function ownLab(then: 'stay' | 'leave'): Promise<OwnedLab> {
  const script = fileURLToPath(new URL('./lab-owner.mjs', import.meta.url));
  const owner = spawn(process.execPath, [script, then], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void owner.kill('SIGKILL'));
  const lines = createInterface(owner.stdout);
  const [dir] = await Promise.race([once(lines, 'line'), once(lines, 'close')]);
  if (dir === undefined) throw new Error('Failed to start a lab in a process of its own: it ended. Please see what it printed above.');
  return { owner, dir: String(dir) };
}

interface ProcessInfo {
  readonly pid: number;
  readonly command: string;
}

/** Finds running processes whose command line, environment or working directory contains `dir`, without using the watchdog's list. */
export function processesOf(dir: string): readonly ProcessInfo[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((entry) => {
      const [state, command, environment] = ['stat', 'cmdline', 'environ'].map((file) => readProc(entry, file));
      const isLiving = state !== undefined && !state.slice(state.lastIndexOf(')')).startsWith(') Z');
      return isLiving && `${command}${environment}${cwdOf(entry)}`.includes(dir) ? [{ pid: Number(entry), command: command ?? '' }] : [];
    });
}

/** Redis overwrites its arguments and environment with its title, so only its working directory identifies it. */
function cwdOf(pid: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return undefined;
  }
}

function readProc(pid: string, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return undefined;
  }
}
