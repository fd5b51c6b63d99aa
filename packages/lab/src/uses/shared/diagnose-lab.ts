import { join } from 'node:path';
import { type Document, type RunChecksOptions, type RunChecksResult, runChecks } from 'aisbf-check/runs';
import { parseDocument } from 'yaml';
import type { Lab } from '../../api/lab.js';
import { startOtherClients } from '../../components/other-clients.js';
import { writeClusterFile } from '../../generated-files/write-cluster-file.js';

export interface CheckLabOptions extends Omit<RunChecksOptions, 'cluster' | 'env'> {
  /** The minimum time for which nodes are observed, in milliseconds. The default comes from the cluster file. */
  readonly observeMs?: number | undefined;
  /** The most chat completions that the run may request. The default comes from the cluster file. */
  readonly completions?: number | undefined;
}

/** Runs checks against a lab as a user would, with nothing but its cluster file and environment variables. */
export async function runChecksOnLab(lab: Lab, { observeMs, completions, ...options }: CheckLabOptions = {}): Promise<RunChecksResult> {
  const file = join(lab.internals.warden.dir, 'checks.yaml');
  const clusterYaml = parseDocument(lab.clusterFile);
  if (observeMs !== undefined) clusterYaml.setIn(['limits', 'observeMs'], observeMs);
  if (completions !== undefined) clusterYaml.setIn(['budget', 'completions'], completions);
  await writeClusterFile(file, clusterYaml.toJS());
  return await runChecks({ ...options, cluster: file, env: lab.env });
}

export interface DiagnoseOptions {
  /** A path for the run record. By default none is written. */
  readonly record?: string | undefined;
  /** Background traffic during the run, in requests per second. By default there is none. */
  readonly otherClients?: number;
  /** The most chat completions that the run may request. By default there is no limit. */
  readonly completions?: number | undefined;
}

export async function diagnoseLab(lab: Lab, { record, otherClients = 0, completions }: DiagnoseOptions = {}): Promise<Document> {
  await using _clients = otherClients === 0 ? undefined : startOtherClients(lab, otherClients);
  const { document } = await runChecksOnLab(lab, { record, completions });
  return document;
}
