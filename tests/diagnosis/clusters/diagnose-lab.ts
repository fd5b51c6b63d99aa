import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import type { RunChecksOptions, RunChecksResult } from '../../../packages/aisbf-check/src/run/run-checks.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { observedBriefly } from '../../support/observed-briefly.js';

export { scenarioSeed } from '../../support/scenario-seed.js';

/** A run that got no processor says so and blames nobody: there is nothing in it to assert. */
export const wasTooBusy = ({ view }: RunChecksResult): boolean =>
  view.cells.some(({ verdict }) => verdict.code === 'observer-failed' && verdict.data['because'] === 'busy');

/** After so many the last one counts, whatever it says. */
export const MAX_RUNS = 3;

/** Runs checks, and once more where this machine was too busy to tell. The record has to give the results that the run had. */
export async function runUntilNotBusy(options: RunChecksOptions): Promise<RunChecksResult> {
  let result = await runAndReplay(options);
  for (let runs = 1; runs < MAX_RUNS && wasTooBusy(result); runs += 1) result = await runAndReplay(options);
  return result;
}

/**
 * Runs every check against a lab as a person would: by its cluster file and environment, nothing else.
 *
 * @param record where to keep the run record; left out: nowhere
 */
export async function runOnLab(lab: Pick<Lab, 'clusterFile' | 'env'>, record?: string): Promise<RunChecksResult> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  try {
    const file = join(folder, 'cluster.yaml');
    await writeFile(file, lab.clusterFile);
    return await runUntilNotBusy({ cluster: file, env: lab.env, record });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** The document of such a run. */
export const diagnoseLab = async (lab: Pick<Lab, 'clusterFile' | 'env'>, record?: string): Promise<Document> =>
  (await runOnLab(lab, record)).document;

/** The same, where no node comes and goes: ten seconds less. */
export const diagnoseBriefly = ({ clusterFile, env }: Pick<Lab, 'clusterFile' | 'env'>): Promise<Document> =>
  diagnoseLab({ clusterFile: observedBriefly(clusterFile), env });
