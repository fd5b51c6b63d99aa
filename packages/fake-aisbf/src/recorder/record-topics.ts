import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import process from 'node:process';
import { execa } from 'execa';
import type { HostNames } from './normalise.js';
import { recordResponseTo } from './record-response.js';
import type { Recording, Topic } from './recording.js';
import { topics } from './topics/registry.js';

export interface RecordOptions {
  readonly url: string;
  readonly out: string;
  /** The providers' addresses, which are replaced by placeholders in the recordings. */
  readonly upstream: readonly string[];
  /** A shell command that resets the node before each topic. */
  readonly fresh?: string;
  /** The names of the topics to record. By default, all topics that need no special configuration of the node are recorded. */
  readonly topic: readonly string[];
}

const log = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

async function record(topic: Topic, options: RecordOptions, hosts: HostNames): Promise<readonly Recording[]> {
  const recordings: Recording[] = [];
  for (const row of topic.rows) {
    const { id, ...request } = row;
    // Requests are sequential, because each depends on the state that the earlier ones left in the node.
    recordings.push({ id, request, response: await recordResponseTo(options.url, row, hosts) });
  }
  return recordings;
}

/** @throws if no topic matches */
export async function recordTopics(options: RecordOptions): Promise<void> {
  const hosts: HostNames = options.upstream.map((address, index) => [address, `upstream-${index + 1}.invalid`] as const);
  const isSelected = (topic: Topic): boolean =>
    options.topic.length === 0 ? topic.needs === undefined : options.topic.includes(topic.name);
  const chosen = topics.filter(isSelected);
  if (chosen.length === 0) {
    throw new Error(
      `Failed to record: no topic ${options.topic.join(', ')}. Please name one of ${topics.map((topic) => topic.name).join(', ')}.`,
    );
  }
  await mkdir(options.out, { recursive: true });
  for (const topic of chosen) {
    if (options.fresh) await execa(options.fresh, { shell: true, stdin: 'ignore' });
    const recordings = await record(topic, options, hosts);
    await writeFile(join(options.out, `${topic.name}.json`), `${JSON.stringify(recordings, null, 2)}\n`);
    log(`${topic.name}: ${recordings.length} recorded`);
  }
}
