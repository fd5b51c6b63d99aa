import { z } from 'zod';
import { LabUsageError } from '../support/errors.js';

export const targetOptionsSchema = z.strictObject({ on: z.string().optional() });
/** The fault validates the values, because its error can name their ranges. */
export const injectOptionsSchema = targetOptionsSchema.extend({ parameters: z.record(z.string(), z.unknown()).optional() });

/**
 * Validates the options of a method. Test runners do not check types, and a misspelt key would silently select the default.
 * @throws LabUsageError
 */
export function parseOptions<Schema extends z.ZodObject>(method: string, schema: Schema, options: unknown): z.infer<Schema> {
  const parsed = schema.safeParse(options);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path, message }) => [...path, message].join(': ')).join('; ');
  const keys = Object.keys(schema.shape).join(', ');
  throw new LabUsageError(`Failed to read the options of ${method}: ${problems}. Please pass an object of the form { ${keys} }.`);
}
