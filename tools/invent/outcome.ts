import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Document } from 'aisbf-check';
import { z } from 'zod';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import type { Failure } from './failure.js';

const outcomeSchema = z.object({
  /** The error or delay that proved the failure to be active. */
  proof: z.string(),
  /** During the diagnosis, `concerned` requests were in the scope of the failure, and `struck` ones were failed or delayed. */
  concerned: z.number(),
  struck: z.number(),
  /** The number of runs that reported this machine as too busy. */
  busyRuns: z.number(),
  seconds: z.number(),
  document: z.custom<Document>((value) => documentSchema.safeParse(value).success),
});

/** The result of injecting one generated failure and diagnosing it. It is stored on disk, so that an interrupted series can resume. */
export type Outcome = Readonly<z.infer<typeof outcomeSchema>>;

export const recordPath = (folder: string, { name }: Failure): string => join(folder, `${name}.ndjson`);
const outcomePath = (folder: string, { name }: Failure): string => join(folder, `${name}.json`);

export function keepOutcome(folder: string, failure: Failure, outcome: Outcome): void {
  writeFileSync(outcomePath(folder, failure), JSON.stringify({ failure, ...outcome }));
}

/** Reads the stored outcome of a failure. Returns undefined if it has not been tried yet. */
export function keptOutcome(folder: string, failure: Failure): Outcome | undefined {
  const path = outcomePath(folder, failure);
  return existsSync(path) ? outcomeSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : undefined;
}
