import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../packages/lab/src/lab.js';
import { startOtherClients } from '../../packages/lab/src/other-clients.js';
import type { FaultCase } from '../../packages/lab/src/score/case.js';
import { runChecksOnLab } from '../../packages/lab/src/score/diagnose-lab.js';
import { faultCases } from '../../packages/lab/src/score/plan.js';
import { ReusableLab } from '../../packages/lab/src/score/reusable-lab.js';
import { storeFault } from '../../packages/lab/src/score/stored-faults.js';
import { READABLE } from './readable.js';
import { notingSaid } from './said.js';

export interface BedOptions {
  readonly folder: string;
  readonly nodeKind: 'fake' | 'real';
  /** The ids of the faults. An empty list means all. */
  readonly faults: readonly string[];
  readonly sample: number | undefined;
  readonly seed: number;
  /** Ends each run at its first finding. */
  readonly first: boolean;
  /** Also records a healthy run before each fault that `changes` can detect, and 2 healthy runs before every second of them. */
  readonly changes: boolean;
}

/** These subfolders hold the healthy ("green") run before each fault, and the run before that one. */
export const GREEN = 'green';
export const UNCHANGED = { idle: 'unchanged-idle', busy: 'unchanged-busy' } as const;

const PAIR_EVERY = 2;
const BACKGROUND_REQUESTS_PER_SECOND = 5;

async function recordGreen(lab: Lab, pathIn: (folder: string) => string, nth: number): Promise<void> {
  const isBusy = nth % (2 * PAIR_EVERY) === 0;
  await using _clients = isBusy ? startOtherClients(lab, BACKGROUND_REQUESTS_PER_SECOND) : undefined;
  if (nth % PAIR_EVERY === 0) await runChecksOnLab(lab, { record: pathIn(isBusy ? UNCHANGED.busy : UNCHANGED.idle), observeMs: 0 });
  await runChecksOnLab(lab, { record: pathIn(GREEN), observeMs: 0 });
}

async function recordCase(lab: Lab, fault: FaultCase, { folder, first, changes }: BedOptions): Promise<void> {
  const targeted = findFault(fault.id, lab.spec).fault.on(lab, fault.place);
  const nth = [...new Set(Object.values(READABLE).flat())].indexOf(fault.id);
  if (changes && nth >= 0) await recordGreen(lab, (below) => join(folder, below, fileOf(fault)), nth);
  await withFaults([targeted], async () =>
    runChecksOnLab(lab, { ...notingSaid(await storeFault(folder, fault, targeted.expected)), first }),
  );
}

const fileOf = ({ id, place }: FaultCase): string => `${id}${place === '' ? '' : `@${place.replaceAll('/', '+')}`}.ndjson`;

/**
 * Records the input of the time-to-first-finding benchmark: one run for each fault, injected at a random target of a 3-node lab.
 * It skips records that the folder already has, and returns the number of faults that could not be recorded.
 */
export async function recordFaults(options: BedOptions): Promise<number> {
  const { folder, nodeKind, faults, sample, seed } = options;
  const lab = { engine: 'native', nodeKind, repair: false } as const;
  const plan = { ...lab, faults, seed, jobs: 1, oneTarget: true, drawnSizes: false, healthy: 0, otherClients: 0, draws: 0 };
  const cases = faultCases(sample === undefined ? plan : { ...plan, sample });
  let failures = 0;
  // One lab at a time: its balancer and proxies run in this process, and a second lab would slow them.
  await using standing = new ReusableLab({ ...lab, nodes: 3 });
  for (const fault of cases) {
    if (existsSync(join(folder, fileOf(fault)))) continue;
    try {
      await recordCase(await standing.get(), fault, options);
      process.stderr.write(`${fileOf(fault)}\n`);
    } catch (error) {
      failures += 1;
      process.stderr.write(`Failed to record ${fault.id}: ${String(error)}. Please run the command again.\n`);
      await standing.drop();
    }
  }
  return failures;
}
