import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** Identifies a process by pid and start time, so that it cannot be confused with a later process that reuses the pid. */
export interface ProcessIdentity {
  readonly pid: number;
  /** An opaque value that is only compared for equality. */
  readonly startTime: string;
}

/** Returns undefined if the process has exited or is a zombie. */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  const startTime = process.platform === 'linux' ? startTimeFromProc(pid) : startTimeFromPs(pid);
  return startTime === undefined ? undefined : { pid, startTime };
}

export function isAlive(identity: ProcessIdentity): boolean {
  return identifyProcess(identity.pid)?.startTime === identity.startTime;
}

/** Up to 0.1.5, labs outside Linux have the namespace '0' and local start times. In one namespace, old and new labs would take each other for dead. */
const NAMESPACE_OF_UTC_START_TIMES = 'utc';

/**
 * Returns the id of this process's pid namespace in base 36, or '0' if it is unknown. Systems other than Linux have a fixed name.
 * A pid identifies a process only within its namespace, and containers with different namespaces may share a temporary folder.
 */
export function pidNamespace(platform: NodeJS.Platform = process.platform): string {
  if (platform !== 'linux') return NAMESPACE_OF_UTC_START_TIMES;
  try {
    // The link reads like `pid:[4026531836]`.
    const digits = /\d+/.exec(readlinkSync('/proc/self/ns/pid'))?.[0];
    return Number(digits ?? 0).toString(36);
  } catch {
    return '0';
  }
}

/** Returns this user's running processes whose environment has `NAME=VALUE`. It finds none on systems other than Linux. */
export function processesWithEnvVariable(name: string, value: string): readonly ProcessIdentity[] {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .filter((entry) => environmentOf(entry).includes(`${name}=${value}`))
    .map((entry) => identifyProcess(Number(entry)))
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

/** The positions in /proc/PID/stat, counted from the first field after the program's name (fields 3 and 22 in `man proc`). */
const STATE_INDEX = 0;
const START_TIME_INDEX = 19;
function startTimeFromProc(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The program's name is in brackets, and may itself contain spaces and brackets.
    const fields = stat.slice(stat.lastIndexOf(')') + ') '.length).split(' ');
    const isZombieOrDead = fields[STATE_INDEX] === 'Z' || fields[STATE_INDEX] === 'X';
    return isZombieOrDead ? undefined : fields[START_TIME_INDEX];
  } catch {
    return undefined;
  }
}

/** @throws if `ps` gives no answer, because a lab that is taken for dead loses its folder and its containers */
export function startTimeFromPs(pid: number): string | undefined {
  // `ps` writes the time in the language and zone of its caller, and these differ between the processes that compare it.
  const env = { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' };
  const { status, stdout, error } = spawnSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], { encoding: 'utf8', env });
  if (status === null)
    throw new Error(`Failed to look up process ${pid}: ps did not run to its end. Please check that it is on the PATH.`, { cause: error });
  const [state = '', ...startTimeWords] = stdout.trim().split(/\s+/);
  const isGoneOrZombie = state === '' || state.startsWith('Z');
  // The start time becomes part of a folder's name, so dots replace its spaces and colons.
  return isGoneOrZombie ? undefined : startTimeWords.join('.').replaceAll(':', '.');
}
