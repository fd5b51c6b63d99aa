import { readFileSync } from 'node:fs';
import process from 'node:process';
import { Command, CommanderError } from 'commander';
import { z } from 'zod';
import { recordCommand } from '../recorder/command.js';
import { withStartAction } from './start-command.js';

const USAGE_EXIT_CODE = 64;
const CRASH_EXIT_CODE = 70;

const version = (): string =>
  z.object({ version: z.string() }).parse(JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))).version;

const writeUsageError = (text: string, write: (text: string) => void): void =>
  write(text.replace(/^error: /, 'Failed to read the command line: ').replace(/\n*$/, '\nPlease see fake-aisbf --help.\n'));

/** @returns the exit code */
export async function main(argv: readonly string[]): Promise<number> {
  const program = withStartAction(new Command('fake-aisbf'))
    .description(
      'Starts a fake AISBF node with fake AI providers on this machine, for the tests of a client. It needs no database and no Redis.',
    )
    .version(version())
    .exitOverride()
    .configureOutput({ outputError: writeUsageError });
  program.addCommand(recordCommand().copyInheritedSettings(program));
  try {
    await program.parseAsync([...argv], { from: 'user' });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE_EXIT_CODE;
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    return CRASH_EXIT_CODE;
  }
}
