import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { chooseRecords } from '../corpus/choose.js';
import { faultsOf } from '../corpus/new-records.js';
import { readPacks } from '../corpus/store.js';
import type { StoredRecord } from '../corpus/stored.js';
import { changesText } from './changes-text.js';
import { firstWordOf } from './first-finding.js';
import { firstWordText } from './first-finding-text.js';
import { recordFaults } from './record-faults.js';
import { saidBeside } from './said.js';

interface Options {
  readonly records?: string;
  readonly run?: true;
  readonly released?: true;
  readonly first: boolean;
  readonly changes: boolean;
  readonly sample?: number;
  readonly seed: number;
}

function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Please give a whole number from 1.');
  return Number(text);
}

function selectRecords(folder: string | undefined, patterns: readonly string[], root: string): readonly StoredRecord[] {
  if (folder === undefined) return chooseRecords(readPacks(join(root, 'fixtures', 'corpus')), { patterns, fifth: false });
  const files = readdirSync(folder);
  const names = files
    .flatMap((file) => /^(.*)\.ndjson$/.exec(file)?.[1] ?? [])
    .filter((name) => patterns.length === 0 || patterns.some((pattern) => name.includes(pattern)));
  if (names.length === 0) throw new Error(`Failed to choose records: ${folder} has none that matches. Please record some with --run.`);
  return names.map((name) => ({ name, text: readFileSync(join(folder, `${name}.ndjson`), 'utf8'), faults: faultsOf(folder, name, files) }));
}

/** Measures how soon runs report their first finding. Returns exit code 1 if an early finding was retracted, or a fault could not be recorded. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- first-finding')
    .description('time to the first certain finding and to the end, from run records')
    .argument('[names...]', 'parts of names of records, or packs; with --run, ids of faults')
    .option('--records <dir>', 'records of this folder instead of the corpus')
    .option('--changes', 'print what `changes` says of each fault instead; with --run, also record green runs', false)
    .option('--run', 'first record the faults that the folder lacks, on labs of three nodes (needs a build)')
    .option('--released', 'with --run: released nodes')
    .option('--first', 'with --run: end each run at its first finding', false)
    .option('--sample <n>', 'with --run: the number of randomly chosen faults', count)
    .option('--seed <n>', 'with --run: the seed for choosing faults and targets', count, 1)
    .parse(args, { from: 'user' });
  const { records: folder, run, released, sample, ...options } = command.opts<Options>();
  if (folder === undefined && (run || options.changes)) command.error('Failed to start: no folder is named. Please add --records DIR.');
  const recording = { ...options, sample, faults: command.args, nodeKind: released ? 'real' : 'fake' } as const;
  const failures = folder !== undefined && run ? await recordFaults({ ...recording, folder }) : 0;
  const live = (name: string) => (folder === undefined ? undefined : saidBeside(join(folder, `${name}.ndjson`)));
  const timings = options.changes ? [] : selectRecords(folder, command.args, root).map((record) => firstWordOf(record, live(record.name)));
  process.stdout.write(`${folder !== undefined && options.changes ? changesText(folder) : firstWordText(timings)}\n`);
  return failures > 0 || timings.some(({ takenBack }) => takenBack.length > 0) ? 1 : 0;
}
