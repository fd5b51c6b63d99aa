import type { Command } from 'commander';

/** Commander keeps only the last value. */
export function warnOfRepeatedCluster(command: Command, warn: (text: string) => void): void {
  let previous: string | undefined;
  command.on('option:cluster', (file: string) => {
    if (previous !== undefined && previous !== file)
      warn(`Warning: --cluster ${file} replaces --cluster ${previous}. A command reads only one cluster file.\n`);
    previous = file;
  });
  for (const child of command.commands) warnOfRepeatedCluster(child, warn);
}
