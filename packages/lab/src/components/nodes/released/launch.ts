import { dirname } from 'node:path';
import process from 'node:process';
import { execa } from 'execa';
import { GEMINI_HOST } from '../../providers/provider-types.js';
import { findBinary } from '../../stores/find-binary.js';
import type { ContainerLaunch, ContainerNodeStart, NodeStart } from '../node-kind.js';
import type { Installation } from './installation.js';
import { launcherFile, places } from './places.js';

export interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
}

export interface LaunchOptions {
  /** Patches, in memory, the bug that keeps release 0.99.92 from connecting to MySQL. */
  readonly repair: boolean;
}

/** The arguments with which `unshare` runs a command as the user `nobody` (65534) in a new user namespace. */
const AS_NOBODY_ARGS = ['--user', '--map-user=65534', '--map-group=65534'] as const;

/**
 * Returns the path of `unshare`, or undefined if user namespaces are unavailable.
 * As root, AISBF logs to a system folder. All nodes would share that folder, and their logs would outlive the lab.
 * In a user namespace AISBF is not root, so it logs below HOME. Its files still belong to the user who runs the lab.
 */
async function findUnshare(): Promise<string | undefined> {
  const command = findBinary('unshare');
  if (command === undefined) return undefined;
  const tried = await execa(command, [...AS_NOBODY_ARGS, 'true'], { reject: false, stdio: 'ignore' });
  return tried.exitCode === 0 ? command : undefined;
}

const pythonSettings = () => ({
  LANG: 'C.UTF-8',
  PYTHONDONTWRITEBYTECODE: '1',
  no_proxy: 'localhost,127.0.0.1',
  NO_PROXY: 'localhost,127.0.0.1',
  // AISBF loads all system certificates for every request, which takes more than half of a node's CPU time.
  // A lab needs no certificates, so this variable points to a folder that has none.
  SSL_CERT_DIR: dirname(launcherFile()),
  GOOGLE_GEMINI_BASE_URL: `http://${GEMINI_HOST}`,
});

function environment(node: NodeStart): Launch['env'] {
  return {
    ...pythonSettings(),
    PATH: process.env['PATH'],
    HOME: node.home,
    // Some libraries read the lowercase names and some the uppercase names. HTTPS is proxied too, so that no node can reach the internet.
    http_proxy: node.proxy,
    HTTP_PROXY: node.proxy,
    https_proxy: node.proxy,
    HTTPS_PROXY: node.proxy,
    TIKTOKEN_CACHE_DIR: places().tokenizers,
  };
}

export async function localLaunchCommand(node: NodeStart, { python, folder }: Installation, { repair }: LaunchOptions): Promise<Launch> {
  const isRoot = process.getuid?.() === 0;
  const unshareCommand = isRoot ? await findUnshare() : undefined;
  const switches: string[] = [];
  if (repair) switches.push('--repair');
  // Without a user namespace, `--unprivileged` hides from AISBF that it runs as root.
  if (isRoot && unshareCommand === undefined) switches.push('--unprivileged');
  // AISBF's own command `aisbf` cannot start a lab's node: it installs its packages from the internet, and has one pid file for the machine.
  // The switches belong to the lab's launcher script. Users' scripts find a node in the process list by `main.py --port`.
  const pythonArgs = [launcherFile(), ...switches, '--', 'main.py', '--port', String(node.port)];
  const command = unshareCommand ?? python;
  const args = unshareCommand === undefined ? pythonArgs : [...AS_NOBODY_ARGS, python, ...pythonArgs];
  return { command, args, env: environment(node), cwd: folder };
}

/**
 * The image supplies only Python, and the packages are mounted read-only from the host. `--unprivileged` hides from AISBF that it runs as
 * root, so that it logs below HOME.
 */
export function containerLaunchCommand(node: ContainerNodeStart, { repair }: LaunchOptions): Omit<ContainerLaunch, 'readyTimeoutMs'> {
  const paths = places();
  const switches = ['--unprivileged', ...(repair ? ['--repair'] : [])];
  return {
    command: ['python3', launcherFile(), ...switches, '--', 'main.py', '--port', String(node.port)],
    env: { ...pythonSettings(), PYTHONPATH: paths.packages, TIKTOKEN_CACHE_DIR: paths.tokenizers },
    mounts: [paths.environment, paths.release(node.release), dirname(launcherFile())],
    workingDir: paths.share(node.release),
  };
}
