import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { pickBy } from 'es-toolkit';
import { execa } from 'execa';
import { z } from 'zod';
import { npmCommand } from '../../scripts/npm.mjs';
import { builtOnce } from './run-folder.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const OFFLINE_FRIENDLY = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];

export type PackageName = 'aisbf-check' | 'aisbf-check-lab' | 'aisbf-check-nightly' | 'fake-aisbf';

/**
 * Packs the packages as they are published, into `tarballs` of a folder. They must be built.
 * @returns the path of each tarball by the package's name
 */
export async function packInto(folder: string): Promise<Readonly<Record<PackageName, string>>> {
  const tarballs = join(folder, 'tarballs');
  const packed = await builtOnce('tarballs', (to) => execa(process.execPath, [join(root, 'scripts', 'pack.mjs'), '--as-built', to]));
  await cp(packed, tarballs, { recursive: true });
  const names = await readdir(tarballs);
  const pathOf = (name: PackageName): string => {
    const file = names.find((one) => one.startsWith(`${name}-0`));
    if (file === undefined) throw new Error(`Failed to pack ${name}: there is no tarball of it. Please see scripts/pack.mjs.`);
    return join(tarballs, file);
  };
  return {
    'aisbf-check': pathOf('aisbf-check'),
    'aisbf-check-lab': pathOf('aisbf-check-lab'),
    'aisbf-check-nightly': pathOf('aisbf-check-nightly'),
    'fake-aisbf': pathOf('fake-aisbf'),
  };
}

/** Returns the environment for an npm command that may reach a registry. It restores the CA certificates that vitest-settings.ts removes. */
export const npmEnv = (): Readonly<Record<string, string>> => ({ NODE_EXTRA_CA_CERTS: process.env['AISBF_CHECK_NPM_CA_CERTS'] ?? '' });

/** Installs packages into a project as a user does: tarballs by path, and others by a version range. */
export async function install(project: string, ...packages: readonly string[]): Promise<void> {
  const { program, args, shell } = npmCommand(['install', ...OFFLINE_FRIENDLY, ...packages]);
  await execa(program, args, { cwd: project, env: npmEnv(), shell });
}

const lockFile = z.looseObject({ packages: z.record(z.string(), z.looseObject({ version: z.string().optional() })) });

/** Returns the packages of a lock file that come from the registry. A link to a workspace has no version. */
async function lockedPackagesOf(folder: string) {
  const { packages } = lockFile.parse(JSON.parse(await readFile(join(folder, 'package-lock.json'), 'utf8')));
  return pickBy(packages, ({ version }, path) => path.startsWith('node_modules/') && version !== undefined);
}

/** Installs tarballs with the versions of our own lock file, so that another project's release changes no result. */
export async function installLocked(project: string, ...tarballs: readonly string[]): Promise<void> {
  const lock = { lockfileVersion: 3, packages: { '': {}, ...(await lockedPackagesOf(root)) } };
  await writeFile(join(project, 'package-lock.json'), JSON.stringify(lock));
  await install(project, ...tarballs);
}

/** The packages that a project needs in addition to aisbf-check for its own Vitest suite with Allure. */
const VITEST = { vitest: '5', 'allure-vitest': '3', 'allure-js-commons': '3' };

/** Gives a project all our packages and `VITEST`, for tests whose subject is not the install. */
export async function copyInstalledPackages(project: string): Promise<void> {
  const installed = await builtOnce('installed', async (folder) => {
    // npm would update a package that its command line names.
    await writeFile(join(folder, 'package.json'), JSON.stringify({ devDependencies: VITEST }));
    await installLocked(folder, ...Object.values(await packInto(folder)));
  });
  await execa('cp', ['-RPl', join(installed, 'node_modules'), project]);
}
