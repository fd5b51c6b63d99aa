import { Command } from 'commander';
import type { Io } from '../process/io.js';
import type { ExplainOptions } from './run.js';

export function explainCommand(io: Io): Command {
  return new Command('explain')
    .description('print the page of a finding, check, fault or symptom; without an argument: list the pages by symptom and layer')
    .argument('[query...]', 'an id (node-on-another-database), or words of a symptom ("every other request fails")')
    .option('--raw', 'print Markdown')
    .action(async (query: readonly string[], options: ExplainOptions) => {
      const { runExplain } = await import('./run.js');
      await runExplain(query.join(' ').trim(), options, io);
      io.end(0);
    });
}
