import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import process from 'node:process';
import { attempt } from 'es-toolkit';

const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The exit codes that shells use for these errors. */
const NOT_FOUND = 127;
const NOT_RUNNABLE = 126;

export interface CommandExit {
  /** As in a shell: the command's exit code, or 128 plus the number of the signal that ended it. */
  readonly exitCode: number;
}

/**
 * Runs a command with this process's working directory and stdio, forwards signals to it, and waits until it exits.
 * @throws CommandNotRun if it cannot be started
 */
export async function runCommand(words: readonly string[], env: Readonly<Record<string, string>>): Promise<CommandExit> {
  const [command = '', ...args] = words;
  const child = spawn(command, args, { stdio: 'inherit', env: { ...process.env, ...env } });
  const forward = (signal: NodeJS.Signals): void => {
    // A terminal sends Ctrl-C to the whole foreground group, so the command has already received it.
    if (signal === 'SIGINT' && process.stdin.isTTY) return;
    child.kill(signal);
  };
  for (const signal of FORWARDED_SIGNALS) process.on(signal, forward);
  try {
    return await new Promise<CommandExit>((resolve, reject) => {
      child.once('error', (cause) => reject(toCommandNotRun(command, env['PATH'] ?? process.env['PATH'] ?? '', cause)));
      child.once('close', (code, signal) => resolve({ exitCode: signal === null ? (code ?? 0) : 128 + constants.signals[signal] }));
    });
  } finally {
    for (const signal of FORWARDED_SIGNALS) process.off(signal, forward);
  }
}

export class CommandNotRun extends Error {
  override readonly name = 'CommandNotRun';
  readonly exitCode: number;

  constructor(message: string, exitCode: number, cause: unknown) {
    super(message, { cause });
    this.exitCode = exitCode;
  }
}

/**
 * Like {@link runCommand}, but also accepts a subcommand of aisbf-check, as in `lab -- diagnose`. An installed program of the same name
 * takes precedence.
 *
 * @param subcommands the names of the subcommands of aisbf-check
 * @param tool the command line that starts aisbf-check: Node and the entry script
 */
export async function runToolOrCommand(
  words: readonly string[],
  env: Readonly<Record<string, string>>,
  subcommands: readonly string[],
  tool: readonly string[],
): Promise<CommandExit> {
  try {
    return await runCommand(words, env);
  } catch (error) {
    const isSubcommand = error instanceof CommandNotRun && error.exitCode === NOT_FOUND && subcommands.includes(words[0] ?? '');
    if (!isSubcommand) throw error;
    return runCommand([...tool, ...words], env);
  }
}

const isFile = (path: string): boolean => attempt(() => statSync(path).isFile())[1] === true;

function toCommandNotRun(command: string, path: string, cause: Error): Error {
  const code = 'code' in cause ? cause.code : undefined;
  // A search also ends with EACCES if PATH has a folder that the user cannot read, so only a file shows that the program exists.
  const file =
    basename(command) === command
      ? path
          .split(delimiter)
          .map((folder) => join(folder, command))
          .find(isFile)
      : command;
  if (code === 'ENOENT' || (code === 'EACCES' && file === undefined))
    return new CommandNotRun(`Failed to run ${command}: there is no such program. Please check its name.`, NOT_FOUND, cause);
  const why =
    code === 'EACCES' ? `${file} is not executable (EACCES). Please check its permissions` : `${cause.message}. Please check its name`;
  return new CommandNotRun(`Failed to run ${command}: ${why}.`, NOT_RUNNABLE, cause);
}
