import { appendFileSync, existsSync, lstatSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { identify, isAlive, type ProcessIdentity, pidNamespace } from './process-identity.js';

/** Every process of a lab has this environment variable. Its value is the lab's folder. */
export const FOLDER_VARIABLE = 'AISBF_CHECK_LAB_DIR';

const PREFIX = 'aisbf-lab-';
/** The file in a lab's folder that lists the lab's processes. */
const PROCESS_LIST_FILE = 'adopted';
const MAX_PATH_LENGTH = 60;

/**
 * Creates a lab's temporary folder. Its name identifies the owning process (pid namespace, pid and start time), so that the folder never
 * exists without a known owner.
 */
export function makeLabFolder(): string {
  const owner = identify(process.pid);
  if (owner === undefined)
    throw new Error(
      'Failed to make a lab folder: this process cannot be found among the running ones. Please check that /proc or ps works.',
    );
  const name = `${PREFIX}${pidNamespace()}-${owner.pid}-${owner.startTime}-`;
  return mkdtempSync(join(labTmpdir(name.length), name));
}

/** Returns the lab folders of this user and pid namespace whose owning process has died. */
export function abandonedFolders(): readonly string[] {
  const folders = new Set([tmpdir(), '/tmp'].filter((folder) => existsSync(folder)));
  return [...folders].flatMap((folder) =>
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
export function noteAdopted(folder: string, identity: ProcessIdentity): void {
  appendFileSync(join(folder, PROCESS_LIST_FILE), `${identity.pid} ${identity.startTime}\n`);
}

export function adoptedIn(folder: string): readonly ProcessIdentity[] {
  const file = join(folder, PROCESS_LIST_FILE);
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => /^(\d+) (\S+)$/.exec(line))
    .flatMap((match) => (match?.[1] === undefined || match[2] === undefined ? [] : [{ pid: Number(match[1]), startTime: match[2] }]));
}

function ownerOf(name: string): ProcessIdentity | undefined {
  const match = new RegExp(`^${PREFIX}([0-9a-z]+)-(\\d+)-([^-]+)-[^-]+$`).exec(name);
  if (match?.[1] !== pidNamespace() || match[2] === undefined || match[3] === undefined) return undefined;
  return { pid: Number(match[2]), startTime: match[3] };
}

/** Whether the path is a real folder of this user. Another user may have planted a folder or a symlink with a lab's name. */
function isOurs(path: string): boolean {
  try {
    const stat = lstatSync(path);
    return stat.isDirectory() && stat.uid === process.getuid?.();
  } catch {
    return false;
  }
}

/** Falls back to /tmp if TMPDIR is so long (as on macOS) that Unix socket paths would exceed their limit. */
function labTmpdir(nameLength: number): string {
  const systemTmpdir = tmpdir();
  return systemTmpdir.length + 1 + nameLength + 6 < MAX_PATH_LENGTH || !existsSync('/tmp') ? systemTmpdir : '/tmp';
}
