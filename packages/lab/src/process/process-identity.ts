import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** Identifies a process by pid and start time, so that it cannot be confused with a later process that reuses the pid. */
export interface ProcessIdentity {
  readonly pid: number;
  /** An opaque value that is only compared for equality. */
  readonly startTime: string;
}

/** Returns the identity of a running process, or undefined if it has exited or is a zombie. */
export function identify(pid: number): ProcessIdentity | undefined {
  const startTime = process.platform === 'linux' ? startTimeFromProc(pid) : startTimeFromPs(pid);
  return startTime === undefined ? undefined : { pid, startTime };
}

export function isAlive(identity: ProcessIdentity): boolean {
  return identify(identity.pid)?.startTime === identity.startTime;
}

/** Returns the id of this pid namespace. Containers may share a temporary folder, but cannot see whether each other's processes run. */
export function pidNamespace(): string {
  try {
    return Number(/\d+/.exec(readlinkSync('/proc/self/ns/pid'))?.[0] ?? 0).toString(36);
  } catch {
    return '0';
  }
}

/** Returns this user's running processes whose environment has `NAME=VALUE`. It finds none on systems other than Linux. */
export function processesWith(name: string, value: string): readonly ProcessIdentity[] {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .filter((entry) => environmentOf(entry).includes(`${name}=${value}`))
    .map((entry) => identify(Number(entry)))
    .filter((identity) => identity !== undefined);
}

function environmentOf(pid: string): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  } catch {
    // The process has exited or belongs to another user.
    return [];
  }
}

/** State and start time are the fields 3 and 22 of /proc/PID/stat; the name before them may hold spaces and brackets. */
function startTimeFromProc(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
  } catch {
    return undefined;
  }
}

function startTimeFromPs(pid: number): string | undefined {
  try {
    const [state, ...started] = execFileSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], { encoding: 'utf8' })
      .trim()
      .split(/\s+/);
    return state === undefined || state === '' || state.startsWith('Z') ? undefined : started.join('.').replaceAll(':', '.');
  } catch {
    return undefined;
  }
}
