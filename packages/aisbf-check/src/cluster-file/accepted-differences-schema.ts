import { z } from 'zod';
import { COMPARED_TOPICS } from '../model/configuration-snapshot.js';
import { text } from './value-schemas.js';

/** YAML reads a weight without quotes as a number. */
const value = z.exactOptional(z.union([z.string(), z.number()]).transform(String));

const acceptedDifference = z.strictObject({
  topic: z.enum(COMPARED_TOPICS).describe('What kind of configuration differs.'),
  name: value.describe('The provider, rotation, autoselect, table or user that differs.'),
  field: value.describe('Its member, model, column or setting that differs. Omit it if only one cluster has the name.'),
  from: value.describe('The exact value in the reference cluster. Omit it if the reference lacks the thing.'),
  to: value.describe('The exact value in this cluster. Omit it if this cluster lacks the thing.'),
  reason: text.describe('Why this difference is intended.'),
});

/** The key has no value once its last entry is removed, and YAML reads that as null. */
export const acceptedDifferencesSchema = z
  .array(acceptedDifference)
  .nullable()
  .transform((entries) => entries ?? []);
