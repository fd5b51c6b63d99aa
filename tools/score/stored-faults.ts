import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type RunRecord, readRecord } from 'aisbf-check/runs';
import { z } from 'zod';
import type { Expected } from '../../packages/lab/src/model/lab.js';
import { LabUsageError } from '../../packages/lab/src/support/errors.js';
import type { FaultCase } from './case.js';

export const storedFaultSchema = z.object({
  id: z.string(),
  place: z.string(),
  expected: z.object({
    symptom: z.string().nullable(),
    layer: z.string(),
    culprits: z.array(z.object({ factor: z.string(), level: z.string() })),
    fix: z.string(),
    exitCode: z.union([z.literal(0), z.literal(1)]),
  }),
});

const EXPECTED_SUFFIX = '.expected.json';

export interface StoredFault {
  readonly id: string;
  readonly place: string;
  readonly expected: Expected;
  readonly record: RunRecord;
}

/** Writes a fault's expected finding into the folder, and returns the path for its run record. */
export async function storeFault(folder: string, { id, place, seed }: FaultCase, expected: Expected): Promise<string> {
  // An example of a name is `node-lacks-rotation@aisbf-2@7`: the fault, its target and the seed. The last 2 are optional.
  const parts = [id, place.replaceAll('/', '+'), seed].filter((part) => part !== undefined && part !== '');
  const name = join(folder, parts.join('@'));
  await mkdir(folder, { recursive: true });
  await writeFile(`${name}${EXPECTED_SUFFIX}`, `${JSON.stringify({ id, place, expected }, null, 2)}\n`);
  return `${name}.ndjson`;
}

/**
 * Reads the stored faults of a folder one at a time, because records are large.
 * @throws LabUsageError if the folder has none
 */
export async function* readStoredFaults(folder: string): AsyncIterable<StoredFault> {
  const files = await readdir(folder).catch((): readonly string[] => []);
  const names = files.filter((file) => file.endsWith(EXPECTED_SUFFIX)).toSorted();
  if (names.length === 0)
    throw new LabUsageError(
      `Failed to read run records: ${folder} holds none. Please write them with \`node tools/run.mjs score --records ${folder}\`.`,
    );
  for (const name of names) {
    const recordFile = `${name.slice(0, -EXPECTED_SUFFIX.length)}.ndjson`;
    // A fault that could not be injected has no record.
    if (!files.includes(recordFile)) continue;
    const record = await readRecord(join(folder, recordFile));
    // A run that was killed is incomplete, so it is skipped.
    if (record.ended === undefined) continue;
    const json = await readFile(join(folder, name), 'utf8');
    yield { ...storedFaultSchema.parse(JSON.parse(json)), record };
  }
}
