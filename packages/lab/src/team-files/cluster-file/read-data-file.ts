import { parseConfiguration, readConfigurationText, readTokenText } from 'aisbf-check/runs';
import type { z } from 'zod';
import { LabUsageError } from '../../support/errors.js';

/**
 * Reads a YAML or JSON file with the parser of cluster files, and validates it against the schema.
 * @param name what the file is called in messages
 * @throws with every mistake of the file, by line and column
 */
export async function readDataFile<T>(path: string, name: string, schema: z.ZodType<T>): Promise<T> {
  const text = await readConfigurationText(path).catch((cause: unknown) => {
    throw new LabUsageError(`Failed to read the ${name} ${path}: it is missing or unreadable. Please check its path.`, { cause });
  });
  return parseConfiguration(text, { path, name, page: 'lab-keys', schema: () => schema, env: {}, readFile: readTokenText });
}
