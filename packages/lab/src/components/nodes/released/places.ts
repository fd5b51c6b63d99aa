import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_RELEASE, RELEASES } from 'fake-aisbf/releases';
import { adviceForRepositoryOrPackage, pathInDockerFolder } from '../../../processes/package-files.js';
import { safeName } from '../../../support/safe-name.js';
import { cacheFolder } from './cache-folder.js';

/** The file name under which tiktoken (a tokenizer library) caches its data: the SHA-1 of the download URL. */
export const TOKENIZER_FILE = '9b5ad71b2ce5302211f9c61530b329a4922fc6a4';

/** The paths of the installed AISBF releases. Each folder is built under a temporary name and renamed, so one that exists is complete. */
export interface InstallPaths {
  readonly cache: string;
  /** The Python virtual environment. Each set of requirements has its own. */
  readonly environment: string;
  readonly python: string;
  /** The Python for which the environment's packages are compiled, such as `3.12`. It is `3` until they are installed. */
  readonly pythonVersion: string;
  /** The folder in which tiktoken finds its tokenizer file. */
  readonly tokenizers: string;
  /** The environment's `site-packages`, which is specific to one Python version. */
  readonly packages: string;
  /** Returns the folder of a release, which does not contain its dependencies. */
  release(version: string): string;
  /** Returns the release's folder `aisbf/_share`, which holds main.py and its templates. A node runs in that folder. */
  share(version: string): string;
}

export const requirementsFile = (): string => pathInDockerFolder('aisbf', 'requirements.txt');
export const launcherFile = (): string => pathInDockerFolder('aisbf', 'launch.py');

function pythonVersionOf(environment: string): string {
  const lib = join(environment, 'lib');
  const folder = existsSync(lib) ? readdirSync(lib).find((name) => /^python3\.\d+$/.test(name)) : undefined;
  return folder?.slice('python'.length) ?? '3';
}

export function places(): InstallPaths {
  const cache = join(cacheFolder(), 'real');
  const hash = createHash('sha256').update(readFileSync(requirementsFile())).digest('hex').slice(0, 12);
  const environment = join(cache, `environment-${hash}`);
  const release = (version: string): string => join(cache, `aisbf-${safeName(version)}`);
  const pythonVersion = pythonVersionOf(environment);
  return {
    cache,
    environment,
    python: join(environment, 'bin', 'python'),
    tokenizers: join(environment, 'tokenizers'),
    pythonVersion,
    packages: join(environment, 'lib', `python${pythonVersion}`, 'site-packages'),
    release,
    share: (version) => join(release(version), 'aisbf', '_share'),
  };
}

/** Returns why the lab cannot install a known release, and what to do instead. */
export const whyNotInstallable = (version: string): string | undefined =>
  RELEASES.some(({ release, supported }) => release === version && !supported)
    ? `AISBF ${version} is not on PyPI. Please install it into a Python environment, and name that with --python`
    : undefined;

/** Returns true if the release is installed, or otherwise a message that says how to install it. */
export function installed(version: string): true | string {
  const { python, share } = places();
  if (existsSync(python) && existsSync(join(share(version), 'main.py'))) return true;
  const releaseOption = version === DEFAULT_RELEASE ? '' : ` --release ${version}`;
  const command = adviceForRepositoryOrPackage('npm run setup -- --real', 'aisbf-check lab --install');
  return whyNotInstallable(version) ?? `released AISBF ${version} is not installed. Please run ${command}${releaseOption}`;
}
