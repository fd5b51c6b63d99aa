// Makes a fresh clone ready: packages, programs, the build. Idempotent; only Node's own modules, because nothing is there yet.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { buildOnce, hasDevPackages } from './build-once.mjs';
import { spawnNpm } from './npm.mjs';
import { SetupError } from './setup-error.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const wanted = [
  { binaries: ['mariadbd'], debian: 'mariadb-server', brew: 'mariadb' },
  { binaries: ['redis-server'], debian: 'redis-server', brew: 'redis' },
  // Tests make weak certificates with it.
  { binaries: ['openssl'], debian: 'openssl', brew: 'openssl' },
];

function talk(line) {
  process.stderr.write(`${line}\n`);
}

function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: ['ignore', 2, 2], ...options });
  if (result.error) throw new SetupError(`Failed to run ${command}: ${result.error.message}. Please install it.`);
  return result.status === 0;
}

function onPath(name) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/usr/bin', '/sbin', '/usr/local/sbin'];
  return folders.some((folder) => folder !== '' && existsSync(join(folder, name)));
}

function checkNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > 20 || (major === 20 && minor >= 19)) return;
  throw new SetupError(`Failed to set up: Node ${process.versions.node} is too old. Please use Node 20.19 or newer.`);
}

/** Does `work` unless it was done for this very value. Stamps are kept in node_modules, so that they go when it goes. */
function once(name, value, work) {
  const file = join(root, 'node_modules', `.aisbf-check-${name}`);
  if (existsSync(file) && readFileSync(file, 'utf8') === value) return;
  work();
  mkdirSync(join(root, 'node_modules'), { recursive: true });
  writeFileSync(file, value);
}

/** Installs the lock file of a folder, unless that was done since the file last changed. */
function packages(stamp, folder, ...options) {
  const cwd = join(root, folder);
  const lock = createHash('sha256')
    .update(readFileSync(join(cwd, 'package-lock.json')))
    .update(options.join(' '))
    .digest('hex');
  once(stamp, lock, () => {
    talk(`setup: installing npm packages (npm ci${folder === '.' ? '' : ` in ${folder}`})`);
    if (spawnNpm(['ci', '--no-fund', '--no-audit', ...options], { cwd, stdio: ['ignore', 2, 2] }).status !== 0) {
      throw new SetupError(
        'Failed to install npm packages: npm ci ended with an error, see above. Please check that the package registry is reachable.',
      );
    }
  });
}

export function ensureDevPackages() {
  if (hasDevPackages()) return;
  // The stamp outlives an `npm ci --omit=dev` by hand.
  rmSync(join(root, 'node_modules', '.aisbf-check-packages'), { force: true });
  packages('packages', '.', '--include=dev');
}

/** Installs the programs that the lab needs, or says how. */
export function programs(platform = process.platform, isInstalled = onPath) {
  if (platform === 'win32') {
    throw new SetupError('Failed to set up: the lab does not run on Windows. Please use WSL, or run npm ci for every other command.');
  }
  const missing = wanted
    .filter(({ binaries }) => !binaries.every(isInstalled))
    .map(({ debian, brew }) => (platform === 'darwin' ? brew : debian));
  if (missing.length === 0) return;
  if (platform === 'darwin')
    throw new SetupError(`Failed to set up: ${missing.join(' and ')} missing. Please run brew install ${missing.join(' ')}`);
  const command = `apt-get install -y --no-install-recommends ${missing.join(' ')}`;
  const may = process.getuid?.() === 0 && onPath('apt-get');
  if (!may) {
    throw new SetupError(`Failed to set up: ${missing.join(' and ')} missing, and only root may install them. Please run sudo ${command}`);
  }
  talk(`setup: ${command}`);
  // The lab starts servers of its own on loopback; the packages' own services are not wanted (RUNLEVEL=1 keeps them from starting).
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1' };
  const quiet = { env, stdio: ['ignore', 'ignore', 2] };
  if (!run('apt-get', ['update', '-qq'], quiet)) talk('setup: apt-get update ended with an error; going on with the lists that are there');
  if (!run('apt-get', ['install', '-y', '-qq', '--no-install-recommends', ...missing], quiet)) {
    throw new SetupError(`Failed to install ${missing.join(' and ')}: apt-get ended with an error, see above. Please run ${command}`);
  }
}

function build() {
  try {
    buildOnce(() => talk('setup: building'));
  } catch (cause) {
    throw new SetupError(cause.message, { cause });
  }
}

/** Everything a command of the README needs. Throws an Error made for a person. */
export function setup({ forTests = true } = {}) {
  checkNode();
  packages('packages', '.', forTests || hasDevPackages() ? '--include=dev' : '--omit=dev');
  if (forTests) packages('test-deps', 'tools/test-deps', '--ignore-scripts');
  programs();
  build();
}

/** Runs `work`, and ends the process as a person would want it: one line for an expected error, its code for the rest. */
export async function main(work) {
  try {
    process.exitCode = (await work()) ?? 0;
  } catch (error) {
    talk(error instanceof SetupError ? error.message : String(error?.stack ?? error));
    process.exitCode = 1;
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { values } = parseArgs({
    options: {
      real: { type: 'boolean' },
      release: { type: 'string', multiple: true },
      deploy: { type: 'boolean' },
      balancers: { type: 'boolean' },
      variations: { type: 'boolean' },
    },
  });
  // Not awaited: setup-deploy imports this module, which would wait for itself.
  void main(async () => {
    setup();
    if (values.real) {
      const { setupReal } = await import('./setup-real.mjs');
      await setupReal(values.release).catch((cause) => {
        throw new SetupError(cause instanceof Error ? cause.message : String(cause), { cause });
      });
    }
    if (values.deploy) (await import('./setup-deploy.mjs')).setupDeploy();
    if (values.balancers) (await import('./setup-variations.mjs')).setupBalancers();
    if (values.variations) (await import('./setup-variations.mjs')).setupVariations();
    const ready = spawnSync(process.execPath, [join(root, 'bin', 'aisbf-check.js'), '--version'], { cwd: root, encoding: 'utf8' });
    if (ready.status !== 0) throw new SetupError(`Failed to start aisbf-check: ${ready.stderr}. Please run npm run setup again.`);
    talk(`setup: aisbf-check ${ready.stdout.trim()} is ready`);
  });
}
