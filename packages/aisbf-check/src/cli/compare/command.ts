import { Command } from 'commander';
import type { Io } from '../process/io.js';

export function compareCommand(io: Io): Command {
  return new Command('compare')
    .description('compare two stored runs: new, ongoing and resolved findings, tests whose result changed')
    .argument('<before>', 'the run record of the earlier run (NDJSON)')
    .argument('<after>', 'the run record of the later run')
    .option('--cluster <file>', 'cluster file whose folder has your custom checks (default: as in diagnose)')
    .option('--json', 'print one JSON document on stdout instead of text')
    .action(async (before: string, after: string, options: { readonly cluster?: string; readonly json?: true }) => {
      const { runCompare } = await import('./run.js');
      await runCompare([before, after], options, io);
    });
}
