import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { sortBy } from 'es-toolkit';
import { z } from 'zod';
import { chooseById } from '../../packages/lab/src/support/choose-by-id.js';
import { ReusableLab } from '../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { judgeText } from '../corpus/judge-text.js';
import { recordsIn } from '../corpus/new-records.js';
import { readPack, writePack } from '../corpus/store.js';
import type { Expectation, StoredRecord } from '../corpus/stored.js';
import { drainQueue, isSlowFault, scoreInReusedLab } from '../score/run-score.js';
import { CURRENT_PACK, type PlannedRecord, plannedRecords, SCORE_OPTIONS } from './plan.js';
import { recordWithReadmeFile } from './readme-run.js';

const COMMAND = 'npm run update -- current-records';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** @throws if the fault could not be injected, or the run did not end */
async function record(planned: PlannedRecord, lab: ReusableLab, root: string): Promise<readonly StoredRecord[]> {
  // The file stays there, so that `aisbf-check judge` can show why a record is wrong.
  const folder = join(root, 'reports', 'current-records', planned.name);
  rmSync(folder, { recursive: true, force: true });
  if (planned.clusterFile === 'readme') await recordWithReadmeFile(planned, root, folder);
  else {
    const { inForce, failed } = await scoreInReusedLab(lab, planned, { ...SCORE_OPTIONS, records: folder });
    if (!inForce) throw new Error(failed ?? 'The fault was not in force.');
  }
  return recordsIn(folder, () => undefined).map((stored) => ({ ...stored, name: planned.name }));
}

async function recordAll(planned: readonly PlannedRecord[], jobs: number, root: string): Promise<readonly StoredRecord[]> {
  // Slow faults mostly wait, so they go first and the others run beside them.
  const queue = sortBy(planned, [(fault) => (isSlowFault(fault) ? 0 : 1)]);
  const recorded: StoredRecord[] = [];
  async function work(): Promise<void> {
    await using lab = new ReusableLab({ engine: 'native', nodes: 3, disguise: { seed: SCORE_OPTIONS.seed } });
    await drainQueue(queue, undefined, async (next) => {
      try {
        recorded.push(...(await record(next, lab, root)));
        print(`${recorded.length} of ${planned.length}: ${next.name}`);
      } catch (error) {
        print(`${next.name} has no new record. ${String(error)}`);
      }
    });
  }
  await Promise.all(Array.from({ length: jobs }, work));
  return recorded;
}

function store(corpus: string, recorded: readonly StoredRecord[], keepsOthers: boolean): void {
  const judged = recorded.map(({ name, text, faults }): [string, Expectation] => [name, { faults, ...judgeText(text, faults) }]);
  const earlier = keepsOthers ? readPack(corpus, CURRENT_PACK) : { records: [], expected: [] };
  writePack(corpus, {
    name: CURRENT_PACK,
    records: new Map([...earlier.records, ...recorded.map(({ name, text }) => [name, text] as const)]),
    expected: new Map([...earlier.expected, ...judged]),
  });
  const wrongOnes = judged.filter(([, { wrong }]) => wrong.length > 0);
  for (const [name, { wrong }] of wrongOnes) print(`${name} is wrong: ${wrong.join('; ')}`);
  print(`${judged.length - wrongOnes.length} of ${judged.length} new records are right`);
}

/** Records the current pack of the corpus, wrong diagnoses included. Returns exit code 1 if a record could not be made. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command(COMMAND)
    .argument('[names...]', 'replace only these records, such as redis-down or node-errors@current-readme')
    .option('--jobs <n>', 'labs that run at once', (text) => z.coerce.number().int().positive().parse(text), 3)
    .parse(args, { from: 'user' });
  const all = plannedRecords();
  const choices = all.map((planned) => ({ id: planned.name, planned }));
  const named = command.args.map((name) => chooseById('record', name.includes('@') ? name : `${name}@current`, choices).planned);
  const planned = named.length > 0 ? named : all;
  const recorded = await recordAll(planned, command.opts<{ jobs: number }>().jobs, root);
  if (recorded.length > 0) store(join(root, 'fixtures', 'corpus'), recorded, named.length > 0);
  const missing = planned.map(({ name }) => name).filter((name) => !recorded.some((stored) => stored.name === name));
  if (missing.length === 0) return 0;
  process.stderr.write(`Failed to record every fault: the reasons are above. Please run \`${COMMAND} ${missing.join(' ')}\`.\n`);
  return 1;
}
