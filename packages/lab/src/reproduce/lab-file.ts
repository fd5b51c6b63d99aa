import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { allChecks, assess } from 'aisbf-check';
import { readConfigurationText, readNamedRecord } from 'aisbf-check/runs';
import { z } from 'zod';
import { LabUsageError } from '../errors.js';
import type { LabOptions } from '../lab-options.js';
import { labSpecSchema } from '../spec/lab-spec-schema.js';
import { recordedShape } from './recorded-shape.js';

/** Name of the file that `reproduce` writes. */
export const LAB_FILE = 'lab.json';

const labFileSchema = z.strictObject({
  version: z.literal(1),
  /** `ID[:TARGET]` each. */
  faults: z.array(z.string()),
  upstreamHeader: z.boolean(),
  undeclared: z.array(z.enum(['entry', 'mysql', 'redis', 'neighbours'])),
  spec: labSpecSchema,
});

/** A lab as a file holds it. */
export type LabFile = z.infer<typeof labFileSchema>;

/** What {@link startLab} has to be given for it. */
export const optionsOf = ({ spec, undeclared, upstreamHeader, faults }: LabFile): LabOptions => ({
  shape: { spec, undeclared },
  upstreamHeader,
  faults,
});

async function fileAt(path: string): Promise<string> {
  try {
    return (await stat(path)).isDirectory() ? join(path, LAB_FILE) : path;
  } catch (cause) {
    throw new LabUsageError(`Failed to read ${path}: it is not there. Please name a run record, or a folder that reproduce wrote.`, {
      cause,
    });
  }
}

/**
 * Reads what a lab is to be like: a `lab.json`, the folder with it, or a run record (then without a fault).
 * @throws {LabUsageError} where it is none of these
 */
export async function labFrom(path: string): Promise<LabOptions> {
  const file = await fileAt(path);
  if (!file.endsWith('.json')) {
    const { view } = assess(await readNamedRecord(file, process.cwd()), allChecks, { now: new Date() });
    const { spec, undeclared, upstreamHeader } = recordedShape(view);
    return { shape: { spec, undeclared }, upstreamHeader };
  }
  try {
    return optionsOf(labFileSchema.parse(JSON.parse(await readConfigurationText(file))));
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause).replaceAll('\n', ' ') : String(cause);
    throw new LabUsageError(`Failed to read ${file}: ${why}. Please name a lab.json that reproduce wrote.`, { cause });
  }
}
