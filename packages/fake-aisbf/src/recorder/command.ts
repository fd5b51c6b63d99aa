import { Command } from 'commander';
import type { RecordOptions } from './record-topics.js';

const collect = (value: string, before: readonly string[]): readonly string[] => [...before, value];

export function recordCommand(): Command {
  return new Command('record')
    .description(
      'Records the responses of a released AISBF node. Configure it like the recording cluster (fixtures/recordings/README.md in the source repository).',
    )
    .requiredOption('--url <url>', 'base URL of the node')
    .option('--out <folder>', 'folder for the recordings', 'recordings')
    .option(
      '--upstream <host:port>',
      'address of a provider that the node calls (repeatable); the recordings name the first upstream-1.invalid, the second upstream-2.invalid',
      collect,
      [],
    )
    .option('--fresh <command>', 'run before each topic: starts the node anew, empties its Redis, resets the upstreams')
    .option('--topic <name>', 'only this topic (repeatable)', collect, [])
    .action(async (options: RecordOptions) => {
      const { recordTopics } = await import('./record-topics.js');
      await recordTopics(options);
    });
}
