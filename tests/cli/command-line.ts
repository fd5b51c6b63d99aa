import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import type * as cli from '../../packages/aisbf-check/src/cli/main.js';
import { TINY_TOKEN } from './tiny-node.js';

const tool = fileURLToPath(new URL('../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));

export interface CommandOutput {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

type Env = Readonly<Record<string, string | undefined>>;
type Runner = (words: readonly string[], cwd: string, env: Env) => Promise<CommandOutput>;

/**
 * Starts the program. Use it for what a process reads at its start, such as certificates and `OTEL_*`, and for the lab's commands.
 * `reproduce` can also run in the test's process, with `inWorkspace` of tests/lab.
 */
export const inChildProcess: Runner = async (words, cwd, env) => {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [tool, ...words], { cwd, env, extendEnv: false, reject: false });
  return { exitCode, stdout, stderr };
};

function aStream() {
  const chunks: string[] = [];
  // execa removes the final newline too.
  return { write: (text: string) => chunks.push(text), text: () => chunks.join('').replace(/\n$/, '') };
}

/** Calls the built program, which saves the second that it takes to start. */
export const inThisProcess: Runner = async (words, cwd, env) => {
  // Node loads the bundle directly, because Vitest would transform it first.
  const { runCommandLine }: typeof cli = createRequire(import.meta.url)('../../packages/aisbf-check/dist/cli/main.js');
  const [stdout, stderr] = [aStream(), aStream()];
  const exitCode = await runCommandLine(words, { stdout, stderr, env, cwd, now: () => new Date() });
  return { exitCode, stdout: stdout.text(), stderr: stderr.text() };
};

/** A temporary folder to run commands in. Disposing of it deletes the folder. */
export interface Workspace extends AsyncDisposable {
  readonly folder: string;
  write(name: string, text: string): Promise<string>;
  run(...words: readonly string[]): Promise<CommandOutput>;
  /** Runs the command line with additional environment variables. */
  runWith(env: Env, ...words: readonly string[]): Promise<CommandOutput>;
  /** Runs a command that needs no process of its own, also in a workspace whose other commands do. */
  runInThisProcess(...words: readonly string[]): Promise<CommandOutput>;
}

export async function aWorkspace(runner = inThisProcess): Promise<Workspace> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-cli-'));
  // The lab finds unpacked programs and released nodes in the cache of the real home folder.
  const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  const env = { PATH: process.env['PATH'] ?? '', HOME: folder, XDG_CACHE_HOME: cache, DOCKER_HOST: process.env['DOCKER_HOST'], TINY_TOKEN };
  const runWith: Workspace['runWith'] = (extraEnv, ...words) => runner(words, folder, { ...env, ...extraEnv });
  return {
    folder,
    async write(name, text) {
      await mkdir(dirname(join(folder, name)), { recursive: true });
      await writeFile(join(folder, name), text);
      return name;
    },
    run: (...words) => runWith({}, ...words),
    runWith,
    runInThisProcess: (...words) => inThisProcess(words, folder, env),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
}
