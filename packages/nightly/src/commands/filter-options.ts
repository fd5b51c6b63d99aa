import type { RunCommandOptions } from 'aisbf-check/commands';

const FILTERS = ['check', 'skip', 'node', 'route', 'identity', 'spec', 'tag', 'vantage'] as const;

/** Returns the options that narrow a run, as they were typed. It needs no cluster file. */
export function filterOptionsOf(options: RunCommandOptions): readonly string[] {
  const filters = FILTERS.filter((filter) => options[filter] !== undefined).map((filter) => `--${filter} ${options[filter]}`);
  const shard = options.shard === undefined ? [] : [`--shard ${options.shard.index}/${options.shard.of}`];
  return [...filters, ...shard];
}
