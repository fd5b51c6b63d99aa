import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { allChecks, assessOnItsDay, readRecord } from 'aisbf-check/runs';
import { z } from 'zod';
import type { Expected } from '../../../packages/lab/src/model/lab.js';
import { LabUsageError } from '../../../packages/lab/src/support/errors.js';
import { storedFaultSchema } from '../stored-faults.js';
import { scoreVariationDiagnosis, type VariationOutcome } from './outcome.js';
import { type VariationCase, type VariationPlan, variationCaseName } from './plan.js';

const planSchema = z.object({
  nodeKind: z.enum(['fake', 'real']),
  seed: z.number(),
  variations: z.array(z.string()),
  sample: z.number().optional(),
  faults: z.array(z.string()),
  pairs: z.number(),
});

async function readJsonIfPresent<T>(file: string, schema: z.ZodType<T>): Promise<T | undefined> {
  if (!existsSync(file)) return undefined;
  try {
    return schema.parse(JSON.parse(await readFile(file, 'utf8')));
  } catch (cause) {
    throw new LabUsageError(`Failed to read ${file}: it is not as score --variations writes it. Please remove it.`, { cause });
  }
}

/** Writes JSON atomically, so that a killed process leaves no partial file. */
async function writeJsonAtomically(file: string, value: unknown): Promise<void> {
  await writeFile(`${file}.part`, `${JSON.stringify(value, null, 2)}\n`);
  await rename(`${file}.part`, file);
}

/**
 * The `--records` folder of `score --variations`. The folder stores the command's settings (the plan) and, for each finished case, the run
 * record and the expected finding.
 */
export class StoredCases {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  plan(): Promise<VariationPlan | undefined> {
    return readJsonIfPresent(join(this.#folder, 'plan.json'), planSchema);
  }

  async storePlan(plan: VariationPlan): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    await writeJsonAtomically(join(this.#folder, 'plan.json'), plan);
  }

  /** Deletes any earlier run of the case, and returns the path for the new run record. */
  async begin(variationCase: VariationCase): Promise<string> {
    await rm(this.#file(variationCase, 'expected.json'), { force: true });
    await rm(this.#file(variationCase, 'ndjson'), { force: true });
    return this.#file(variationCase, 'ndjson');
  }

  /** Marks the case as finished by writing its `expected.json`. The file lists the case's fault with the expected finding, or is `[]`. */
  finish(variationCase: VariationCase, expected: Expected | undefined): Promise<void> {
    return writeJsonAtomically(
      this.#file(variationCase, 'expected.json'),
      expected === undefined ? [] : [{ ...variationCase.fault, expected }],
    );
  }

  /** Diagnoses the case's stored run again with the current code, and scores the result. Returns undefined for an unfinished case. */
  async judge(variationCase: VariationCase): Promise<VariationOutcome | undefined> {
    const faults = await readJsonIfPresent(this.#file(variationCase, 'expected.json'), z.array(storedFaultSchema));
    const record = this.#file(variationCase, 'ndjson');
    if (faults === undefined || !existsSync(record)) return undefined;
    const { document } = assessOnItsDay(await readRecord(record), allChecks);
    return scoreVariationDiagnosis(variationCase, document, faults[0]?.expected);
  }

  #file(variationCase: VariationCase, suffix: string): string {
    return join(this.#folder, `${variationCaseName(variationCase)}.${suffix}`);
  }
}
