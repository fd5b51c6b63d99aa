import { join } from 'node:path';
import { knownFaults } from '../faults/registry.js';
import type { LabOptions } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import { startLab } from '../start-lab.js';
import type { FaultCase, FaultOutcome, HealthyOutcome } from './case.js';
import { faultCases, healthyCases, type ScoreOptions } from './plan.js';
import { notTried, scoreFault } from './score-fault.js';
import { scoreHealthy } from './score-healthy.js';
import { StandingLab } from './standing-lab.js';

export interface Score {
  readonly faults: readonly FaultOutcome[];
  readonly healthy: readonly HealthyOutcome[];
}

export interface ScoreProgress {
  planned(faults: number, healthy: number): void;
  fault(outcome: FaultOutcome): void;
  healthy(outcome: HealthyOutcome): void;
}

/** Takes from the front of `left` until it is empty; several take from the same. */
export async function work<T>(left: T[], signal: AbortSignal | undefined, one: (item: T) => Promise<void>): Promise<void> {
  for (let next = left.shift(); next !== undefined; next = left.shift()) {
    if (signal?.aborted === true) return;
    await one(next);
  }
}

function labOptions({ engine, nodeKind, release, repair }: ScoreOptions): LabOptions {
  return { engine, nodeKind, repair, ...omitUndefined({ release }) };
}

/** Labs beside the others for faults whose diagnosis mostly waits: they take minutes and hardly any processor, once they stand. */
const waitingLabsFor = ({ engine, nodeKind }: ScoreOptions): number => (engine === 'native' && nodeKind === 'fake' ? 3 : 1);

export const waits = ({ id }: FaultCase): boolean => knownFaults.some((fault) => fault.id === id && fault.waits);

/** Takes every fault to every place, one lab per worker, each lab under other names; then the healthy labs. Ends early when told to. */
export async function runScore(options: ScoreOptions, progress: ScoreProgress, signal?: AbortSignal): Promise<Score> {
  const [cases, quiet] = [faultCases(options), healthyCases(options)];
  progress.planned(cases.length, quiet.length);
  const [faults, healthy]: [FaultOutcome[], HealthyOutcome[]] = [[], []];
  const all = cases.map((fault, at) => ({ fault, at }));
  const [waiting, faultsLeft] = [all.filter(({ fault }) => waits(fault)), all.filter(({ fault }) => !waits(fault))];
  const quietLeft = quiet.map((one, at) => ({ one, at }));

  async function takeFaults(from: typeof all, index: number): Promise<void> {
    const usual = { ...labOptions(options), nodes: 3, disguise: { seed: options.seed + index } };
    await using standing = new StandingLab(usual);
    await work(from, signal, async ({ fault, at }) => {
      const outcome = await (fault.size === undefined
        ? inLab(standing, fault, options)
        : inOwnLab({ ...usual, ...fault.size }, fault, options));
      faults[at] = outcome;
      progress.fault(outcome);
    });
  }

  async function worker(index: number): Promise<void> {
    await takeFaults(faultsLeft, index);
    await work(quietLeft, signal, async ({ one, at }) => {
      const { records, otherClients, completions } = options;
      const record = records === undefined ? undefined : join(records, `healthy@${at + 1}.ndjson`);
      const outcome = await scoreHealthy(one, labOptions(options), { record, otherClients, completions });
      healthy.push(outcome);
      progress.healthy(outcome);
    });
  }

  const waitingLabs = Math.min(waitingLabsFor(options), waiting.length);
  await Promise.all([
    ...Array.from({ length: options.jobs }, (_, index) => worker(index)),
    ...Array.from({ length: waitingLabs }, (_, index) => takeFaults(waiting, options.jobs + index)),
  ]);
  return { faults: faults.filter((outcome) => outcome !== undefined), healthy };
}

async function inOwnLab(lab: LabOptions, fault: FaultCase, options: ScoreOptions): Promise<FaultOutcome> {
  try {
    await using own = await startLab(lab);
    return await scoreFault(own, fault, options);
  } catch (error) {
    return notTried(fault, error);
  }
}

async function inLab(standing: StandingLab, fault: FaultCase, options: ScoreOptions): Promise<FaultOutcome> {
  try {
    const outcome = await scoreFault(await standing.get(), fault, options);
    if (!outcome.healed) await standing.drop();
    return outcome;
  } catch (error) {
    await standing.drop();
    return notTried(fault, error);
  }
}
