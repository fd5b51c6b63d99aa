/** A folder records its owner and its processes, so that a crashed lab can be cleaned up later. */
import { appendFileSync, existsSync, lstatSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { identifyProcess, isAlive, type ProcessIdentity, pidNamespace } from './process-identity.js';

/** Every process of a lab has this environment variable. Its value is the lab's folder. */
export const FOLDER_VARIABLE = 'AISBF_CHECK_LAB_DIR';

const PREFIX = 'aisbf-lab-';
const PROCESS_LIST_FILE = 'adopted';
/** A lab's folder must have a shorter path than this, because it contains Unix sockets, whose paths are limited. */
const MAX_PATH_LENGTH = 60;
/** The number of random characters that `mkdtemp` appends. */
const RANDOM_SUFFIX_LENGTH = 6;

/**
 * The folder's name identifies this process as the owner, by pid namespace, pid and start time. So the owner is known from the moment at
 * which the folder exists.
 */
export function makeLabFolder(): string {
  const owner = identifyProcess(process.pid);
  if (owner === undefined)
    throw new Error(
      'Failed to make a lab folder: this process cannot be found among the running ones. Please check that /proc or ps works.',
    );
  const name = `${PREFIX}${pidNamespace()}-${owner.pid}-${owner.startTime}-`;
  return mkdtempSync(join(labTmpdir(name.length), name));
}

/** Returns the lab folders of this user and pid namespace whose owning process has died. */
export function abandonedFolders(): readonly string[] {
  const parentFolders = new Set([tmpdir(), '/tmp'].filter((folder) => existsSync(folder)));
  return [...parentFolders].flatMap((folder) =>
    readdirSync(folder)
      .filter(isAbandoned)
      .map((name) => join(folder, name))
      .filter(isOurs),
  );
}

/** Whether the folder's name identifies a dead process of this pid namespace. The folder need not exist. */
export function isAbandoned(folder: string): boolean {
  const owner = ownerOf(basename(folder));
  return owner !== undefined && !isAlive(owner);
}

/** Records a process in the lab's folder, so that any later cleanup can find it. */
export function registerLabProcess(folder: string, identity: ProcessIdentity): void {
  appendFileSync(join(folder, PROCESS_LIST_FILE), `${identity.pid} ${identity.startTime}\n`);
}

export function registeredLabProcesses(folder: string): readonly ProcessIdentity[] {
  const file = join(folder, PROCESS_LIST_FILE);
  if (!existsSync(file)) return [];
  const identities: ProcessIdentity[] = [];
  for (const line of readFileSync(file, 'utf8').split('\n')) {
    const [, pid, startTime] = /^(\d+) (\S+)$/.exec(line) ?? [];
    if (pid !== undefined && startTime !== undefined) identities.push({ pid: Number(pid), startTime });
  }
  return identities;
}

/** Parses a folder name of the form `aisbf-lab-NAMESPACE-PID-STARTTIME-RANDOM`. Returns undefined for another form or pid namespace. */
function ownerOf(name: string): ProcessIdentity | undefined {
  const [, namespace, pid, startTime] = new RegExp(`^${PREFIX}([0-9a-z]+)-(\\d+)-([^-]+)-[^-]+$`).exec(name) ?? [];
  if (namespace !== pidNamespace()) return undefined;
  if (pid === undefined || startTime === undefined) return undefined;
  return { pid: Number(pid), startTime };
}

/** Another user may have planted a folder or a symlink with a lab's name. */
function isOurs(path: string): boolean {
  try {
    const stat = lstatSync(path);
    return stat.isDirectory() && stat.uid === process.getuid?.();
  } catch {
    return false;
  }
}

/**
 * Returns the parent for a lab's folder: the system's temporary folder, or /tmp if that path is too long (as on macOS) or needs quotes.
 * MariaDB's install script and the configuration files of proxies take paths without quotes.
 */
function labTmpdir(nameLength: number): string {
  const systemTmpdir = tmpdir();
  const pathLength = systemTmpdir.length + '/'.length + nameLength + RANDOM_SUFFIX_LENGTH;
  if (pathLength < MAX_PATH_LENGTH && /^[\w./-]+$/.test(systemTmpdir)) return systemTmpdir;
  return existsSync('/tmp') ? '/tmp' : systemTmpdir;
}
