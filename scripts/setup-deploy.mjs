// Installs the programs that the tests of deploy/ and of the workflows run: `npm run setup -- --deploy`. Idempotent; progress on stderr.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { SetupError } from './setup-error.mjs';

const TOOLS = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'aisbf-check', 'deploy-tools');
const DEBIAN = {
  promtool: 'prometheus',
  prometheus: 'prometheus',
  'prometheus-pushgateway': 'prometheus-pushgateway',
  'prometheus-node-exporter': 'prometheus-node-exporter',
  shellcheck: 'shellcheck',
};
/** No distribution has them: conda-forge has Helm, and Go builds both from the Go module proxy. */
const BUILT = {
  helm: { conda: 'kubernetes-helm', go: 'helm.sh/helm/v3/cmd/helm@v3.19.5' },
  actionlint: { conda: 'actionlint', go: 'github.com/rhysd/actionlint/cmd/actionlint@v1.7.12' },
};
const VALIDATOR = 'kubernetes-validate';
const HOMES = {
  helm: 'https://helm.sh/docs/intro/install',
  actionlint: 'https://github.com/rhysd/actionlint',
};

/** Where a program is: on the PATH, or where this script put it. */
export function programPath(name) {
  const folders = [
    ...(process.env.PATH ?? '').split(delimiter),
    '/usr/bin',
    '/usr/local/go/bin',
    join(TOOLS, 'conda', 'bin'),
    join(TOOLS, 'bin'),
    join(TOOLS, 'python', 'bin'),
  ];
  return folders.map((folder) => join(folder, name)).find(existsSync);
}

/** True, or what to install. */
export function canTestDeployment() {
  const missing = [...Object.keys(DEBIAN), ...Object.keys(BUILT), VALIDATOR].filter((name) => programPath(name) === undefined);
  return missing.length === 0 || `there is no ${missing.join(', ')}. Please run npm run setup -- --deploy`;
}

const talk = (line) => process.stderr.write(`setup: ${line}\n`);
const ran = (command, args, env = {}) =>
  spawnSync(command, args, { stdio: ['ignore', 'ignore', 2], env: { ...process.env, ...env } }).status === 0;

function installFromDebian() {
  const missing = new Set(Object.entries(DEBIAN).flatMap(([name, debian]) => (programPath(name) === undefined ? [debian] : [])));
  if (missing.size === 0) return;
  if (process.platform === 'darwin') throw new SetupError(`Failed to find ${[...missing].join(', ')}. Please install them with brew.`);
  const command = `apt-get install -y --no-install-recommends ${[...missing].join(' ')}`;
  // RUNLEVEL=1 keeps the packages' own services from starting.
  const env = { DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1' };
  const [program, ...args] = command.split(' ');
  talk(command);
  if (process.getuid?.() === 0 && ran('apt-get', ['update', '-qq'], env) && ran(program, args, env)) return;
  throw new SetupError(`Failed to install ${[...missing].join(', ')}. Please run as root: ${command}`);
}

/** Whether conda-forge gave it. */
function fromCondaForge(name) {
  if (programPath('micromamba') === undefined) return false;
  const folder = join(TOOLS, 'conda');
  talk(`installing ${name} from conda-forge`);
  return ran('micromamba', [existsSync(folder) ? 'install' : 'create', '-y', '-q', '-p', folder, '-c', 'conda-forge', name]);
}

function build(name) {
  const { conda, go } = BUILT[name];
  mkdirSync(join(TOOLS, 'bin'), { recursive: true });
  if (conda !== undefined && fromCondaForge(conda)) return;
  if (programPath('go') !== undefined || fromCondaForge('go')) {
    talk(`building ${name} (${go})`);
    if (ran(programPath('go') ?? 'go', ['install', go], { GOBIN: join(TOOLS, 'bin'), CGO_ENABLED: '0' })) return;
  }
  throw new SetupError(`Failed to install ${name}: neither conda-forge nor Go gives it here. Please install it from ${HOMES[name]}`);
}

function installValidator() {
  const folder = join(TOOLS, 'python');
  talk(`installing ${VALIDATOR} from PyPI`);
  if (ran('python3', ['-m', 'venv', folder]) && ran(join(folder, 'bin', 'pip'), ['install', '-q', `${VALIDATOR}==1.37.0`])) return;
  throw new SetupError(`Failed to install ${VALIDATOR}: see above. Please install Python 3 with venv.`);
}

/** Everything that `npm test -- --with deploy` needs. */
export function setupDeploy() {
  installFromDebian();
  if (programPath(VALIDATOR) === undefined) installValidator();
  for (const name of Object.keys(BUILT)) if (programPath(name) === undefined) build(name);
}
