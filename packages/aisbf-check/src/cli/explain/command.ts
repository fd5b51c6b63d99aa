import { Command } from 'commander';
import type { Io } from '../process/io.js';
import type { ExplainOptions } from './run.js';

export function explainCommand(io: Io): Command {
  return new Command('explain')
    .description('print the page of a finding, check, fault, symptom or guide, or search them; without an argument: list the pages')
    .argument('[query...]', 'an id (node-on-another-database), a symptom ("every other request fails") or other words (helm)')
    .option('--raw', 'print Markdown')
    .action(async (query: readonly string[], options: ExplainOptions) => {
      const { runExplain } = await import('./run.js');
      await runExplain(query.join(' ').trim(), options, io);
      io.end(0);
    });
}
