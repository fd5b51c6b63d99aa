import { cp, mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import manifest from '../../../packages/aisbf-check/package.json' with { type: 'json' };
import labManifest from '../../../packages/lab/package.json' with { type: 'json' };
import { OWN_VITEST, type VitestVersion } from './versions.js';

const root = join(import.meta.dirname, '../../..');

/** Vitest loads an installed package as it is, and would take seconds to transform this linked one. */
const AS_INSTALLED = 'test: { server: { deps: { external: [/dist/] } } }';

export const PLAIN_CONFIG = `export default { ${AS_INSTALLED} };`;

export const pluginConfig = (options = '{}', otherPlugin = ''): string => `
import { aisbfCheck } from 'aisbf-check/vitest';
export default { plugins: [aisbfCheck(${options}), ${otherPlugin}], ${AS_INSTALLED} };`;

async function installPackages(modules: string, version: VitestVersion): Promise<void> {
  async function link(name: string, target = join(root, 'node_modules', name)): Promise<void> {
    await mkdir(dirname(join(modules, name)), { recursive: true });
    await symlink(target, join(modules, name));
  }
  await link('vitest', version.folder);
  if (version === OWN_VITEST) {
    for (const name of ['aisbf-check', 'allure-vitest']) await link(name);
    return;
  }
  // A linked package would import the Vitest of the checkout.
  const copied = [manifest.name, labManifest.name];
  for (const name of copied)
    for (const part of ['package.json', 'dist'])
      await cp(join(root, 'node_modules', name, part), join(modules, name, part), {
        recursive: true,
        filter: (path) => !path.endsWith('.d.ts'),
      });
  for (const name of Object.keys({ ...manifest.dependencies, ...labManifest.dependencies })) if (!copied.includes(name)) await link(name);
}

/** Makes a project outside the checkout that has aisbf-check and Vitest. It is removed when the test ends. */
export async function aProject(
  files: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>> = {},
  version: VitestVersion = OWN_VITEST,
) {
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'aisbf-check project-')));
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 3 }));
  // A Vitest that is killed does not remove its temporary files.
  const temporary = await mkdtemp(join(tmpdir(), 'aisbf-check-tmp-'));
  onTestFinished(() => rm(temporary, { recursive: true, force: true, maxRetries: 3 }));
  await installPackages(join(folder, 'node_modules'), version);

  async function write(path: string, text: string): Promise<void> {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }

  /** Starts Vitest in a process group of its own, as a shell does. */
  function vitest(...args: readonly string[]) {
    const child = execa(process.execPath, [join(version.folder, 'vitest.mjs'), ...args], {
      cwd: folder,
      env: { PATH: process.env['PATH'] ?? '', HOME: folder, TMPDIR: temporary, NO_COLOR: '1', ...env },
      extendEnv: false,
      reject: false,
      detached: true,
      all: true,
    });
    onTestFinished(async () => {
      child.kill();
      await child;
    });
    return child;
  }

  for (const [path, text] of Object.entries(files)) await write(path, text);
  return { folder, write, vitest, read: (path: string) => readFile(join(folder, path), 'utf8') };
}
