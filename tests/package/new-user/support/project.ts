import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { copyInstalledPackages } from '../../../support/tarballs.js';

export interface Ended {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** An empty user project that has the packed tarballs installed and no access to this repository. */
export interface Project extends AsyncDisposable {
  /** Creates a subfolder of the project that contains only these files. */
  folder(name: string, files?: Readonly<Record<string, string>>): Promise<string>;
  /** Runs the installed command with only the given variables, `PATH` and `HOME`. */
  run(cwd: string, words: readonly string[], env?: Readonly<Record<string, string>>): Promise<Ended>;
  /** The path of the installed command, for tests that start it themselves. */
  readonly command: string;
  /** Runs another installed executable. */
  tool(name: string, cwd: string, words: readonly string[], env?: Readonly<Record<string, string>>): Promise<Ended>;
}

/** Packs this repository and installs the tarballs as a user does. `dist` must be built. */
export async function installTarball(): Promise<Project> {
  const project = await mkdtemp(join(tmpdir(), 'aisbf-check-stranger-'));
  await writeFile(join(project, 'package.json'), JSON.stringify({ name: 'somebody-else', private: true, type: 'module' }));
  await copyInstalledPackages(project);
  const runIsolated = async (
    command: string,
    cwd: string,
    words: readonly string[],
    env: Readonly<Record<string, string>> = {},
  ): Promise<Ended> => {
    const isolatedEnv = { PATH: process.env['PATH'] ?? '', HOME: project, DOCKER_HOST: process.env['DOCKER_HOST'], NO_COLOR: '1', ...env };
    const { exitCode, stdout, stderr } = await execa(command, words, { cwd, env: isolatedEnv, extendEnv: false, reject: false });
    return { exitCode, stdout, stderr };
  };
  const binary = (name: string) => join(project, 'node_modules', '.bin', name);
  return {
    async folder(name, files = {}) {
      const folder = join(project, name);
      await mkdir(folder);
      for (const [file, text] of Object.entries(files)) {
        await mkdir(dirname(join(folder, file)), { recursive: true });
        await writeFile(join(folder, file), text);
      }
      return folder;
    },
    command: binary('aisbf-check'),
    run: (cwd, words, env) => runIsolated(binary('aisbf-check'), cwd, words, env),
    tool: (name, cwd, words, env) => runIsolated(binary(name), cwd, words, env),
    async [Symbol.asyncDispose]() {
      await rm(project, { recursive: true, force: true });
    },
  };
}
