import { Command } from 'commander';
import type { Io } from '../process/io.js';
import type { ExportOptions } from './run.js';

export function exportCommand(io: Io): Command {
  return new Command('export')
    .description('write a run record for a ticket: without addresses, secrets or chat texts')
    .argument('<record>', 'a run record (NDJSON)')
    .option('--out <file>', 'file to write (default: NAME.export.ndjson beside the record)')
    .option('--cluster <file>', 'cluster file whose folder has your custom checks (default: as in diagnose)')
    .action(async (path: string, options: ExportOptions) => {
      const { runExport } = await import('./run.js');
      await runExport(path, options, io);
    });
}
