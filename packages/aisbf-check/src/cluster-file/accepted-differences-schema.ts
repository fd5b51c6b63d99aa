import { z } from 'zod';
import { COMPARED_TOPICS } from '../model/configuration-snapshot.js';
import { nonEmptyString } from './value-schemas.js';

/** A number is accepted too, because YAML reads a value such as `3` as a number unless it is in quotes. */
const optionalText = z.exactOptional(z.union([z.string(), z.number()]).transform(String));

const acceptedDifference = z.strictObject({
  node: optionalText.describe('The node that differs from the other nodes, which are then the reference. Omit it for gate --against.'),
  topic: z.enum(COMPARED_TOPICS).describe('What kind of configuration differs.'),
  name: optionalText.describe('The provider, rotation, autoselect, table or user that differs.'),
  field: optionalText.describe('Its member, model, column or setting that differs. Omit it if only one cluster has the name.'),
  from: optionalText.describe('The exact value in the reference cluster. Omit it if the reference lacks the thing.'),
  to: optionalText.describe('The exact value in this cluster. Omit it if this cluster lacks the thing.'),
  reason: nonEmptyString.describe('Why this difference is intended.'),
});

/** Null counts as an empty list, because YAML reads a key without any entry as null. */
export const acceptedDifferencesSchema = z
  .array(acceptedDifference)
  .nullable()
  .transform((entries) => entries ?? []);
