import { Command } from 'commander';
import type { Io } from '../process/io.js';
import type { ExplainOptions } from './run.js';

export function explainCommand(io: Io): Command {
  return new Command('explain')
    .description('print the page of a finding, check, fault, symptom or guide, or search them; without an argument: list the pages')
    .argument('[query...]', 'an id (node-on-another-database), a symptom ("every other request fails") or other words (helm)')
    .option('--raw', 'print Markdown')
    .allowUnknownOption()
    .action(async (query: readonly string[], options: ExplainOptions, command: Command) => {
      // An option by itself is a query, as in `explain --fail-on`. Beside other words, it is a mistake.
      const option = query.find((word) => /^--?[a-z]\S*$/i.test(word));
      if (option !== undefined && query.length > 1) command.error(`error: unknown option '${option}'`);
      const { runExplain } = await import('./run.js');
      await runExplain(query.join(' ').trim(), options, io);
      io.end(0);
    });
}
