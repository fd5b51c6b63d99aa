import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import type { RunChecksOptions, RunChecksResult } from '../../../packages/aisbf-check/src/run/run-checks.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { repeatIfBusy } from '../../support/repeat-if-busy.js';

/** Returns true if the run was starved of CPU. Such a run reports that and names no suspect, so a test cannot use it. */
export const wasTooBusy = ({ view }: RunChecksResult): boolean =>
  view.cases.some(({ result }) => result.code === 'observer-failed' && result.data['because'] === 'busy');

/** Runs checks, and repeats the run if this machine was too busy. It asserts that the record gives the same results as the run. */
export const runUntilNotBusy = (options: RunChecksOptions): Promise<RunChecksResult> =>
  repeatIfBusy(() => runAndReplay(options), wasTooBusy);

/**
 * Runs every check against a lab as a user would, with only its cluster file and environment.
 *
 * @param record the path of the run record; by default none is written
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

/** Runs every check against a lab and returns the JSON document. */
export const diagnoseLab = async (lab: Pick<Lab, 'clusterFile' | 'env'>, record?: string): Promise<Document> =>
  (await runOnLab(lab, record)).document;

/** Like `diagnoseLab`, but 10 seconds faster, because it does not watch for nodes that go down and come back. */
export const diagnoseBriefly = ({ clusterFile, env }: Pick<Lab, 'clusterFile' | 'env'>): Promise<Document> =>
  diagnoseLab({ clusterFile: observedBriefly(clusterFile), env });
