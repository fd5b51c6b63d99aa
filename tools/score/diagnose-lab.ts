import type { Document } from 'aisbf-check/runs';
import { runChecksOnLab } from '../../packages/lab/src/api/diagnose/diagnose-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { startOtherClients } from './other-clients.js';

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
