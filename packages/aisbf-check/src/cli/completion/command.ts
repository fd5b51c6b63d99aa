import { Argument, Command } from 'commander';
import type { Io } from '../process/io.js';
import { COMPLETION_SCRIPTS, SHELLS, type Shell } from './scripts.js';

export function completionCommand(io: Io): Command {
  return new Command('completion')
    .description('print a script that makes a shell complete commands, check ids and the names in the cluster file')
    .addArgument(new Argument('<shell>', 'which shell').choices(SHELLS))
    .action((shell: Shell) => {
      io.stdout.write(COMPLETION_SCRIPTS[shell]);
      io.end(0);
    });
}

/**
 * Defines the hidden command `complete -- WORDS`, which the completion scripts call to get the candidates for the last word.
 * @param buildProgram builds the command tree for these words
 */
export function completeCommand(io: Io, buildProgram: (words: readonly string[]) => Promise<Command>): Command {
  return new Command('complete').argument('[words...]').action(async (words: readonly string[]) => {
    const { printCompletions } = await import('./run.js');
    await printCompletions(await buildProgram(words), words, io);
  });
}
