import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Document, type RunChecksOptions, type RunChecksResult, runChecks } from 'aisbf-check';
import { parseDocument } from 'yaml';
import type { Lab } from '../lab.js';
import { startOtherClients } from '../other-clients.js';

export interface CheckLabOptions extends Omit<RunChecksOptions, 'cluster' | 'env'> {
  /** How long nodes are observed at least, in milliseconds; left out: as the cluster file says. */
  readonly observeMs?: number | undefined;
  /** The budget of completions; left out: as the cluster file says. */
  readonly completions?: number | undefined;
}

/** Runs checks against a lab as a person would: by its cluster file and environment, nothing else. */
export async function checkLab(lab: Lab, { observeMs, completions, ...options }: CheckLabOptions = {}): Promise<RunChecksResult> {
  const file = join(lab.internals.warden.dir, 'checks.yaml');
  const document = parseDocument(lab.clusterFile);
  if (observeMs !== undefined) document.setIn(['limits', 'observeMs'], observeMs);
  if (completions !== undefined) document.setIn(['budget', 'completions'], completions);
  await writeFile(file, document.toString(), { mode: 0o600 });
  return await runChecks({ ...options, cluster: file, env: lab.env });
}

export interface DiagnoseOptions {
  /** Where to keep the run record; left out: nowhere. */
  readonly record?: string | undefined;
  /** Requests a second that other clients send meanwhile; default none. */
  readonly otherClients?: number;
  /** The budget of completions; left out: none. */
  readonly completions?: number | undefined;
}

/** Runs every check against a lab, and says what it found. */
export async function diagnoseLab(lab: Lab, { record, otherClients = 0, completions }: DiagnoseOptions = {}): Promise<Document> {
  await using _clients = otherClients === 0 ? undefined : startOtherClients(lab, otherClients);
  const { document } = await checkLab(lab, { record, completions });
  return document;
}
