import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { decodeText } from '../../cluster-file/decode-text.js';
import { didYouMean } from '../../cluster-file/did-you-mean.js';
import { readAttachmentBytes, whyUnreadable } from '../../cluster-file/read-text.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { JsonSchema } from '../../model/spec.js';
import { compileJsonSchema } from '../json-schema.js';
import type { Field } from './field.js';

/** Reads a file that a spec (a user's YAML test) refers to. The path is relative to the folder of the spec file. */
export function readReferencedFile(field: Field, path: string): Buffer | undefined {
  try {
    return readAttachmentBytes(resolve(dirname(field.source.file), path.replaceAll('\\', '/')));
  } catch (cause) {
    return field.fail(`cannot read ${path}: ${whyUnreadable(cause)}`);
  }
}

const schemaDocument = z.union([z.boolean(), z.record(z.string(), z.json())]);

function readSchemaFile(field: Field, path: string): JsonSchema | undefined {
  const known = field.source.schemaFiles.get(path);
  if (known !== undefined) return known;
  const bytes = readReferencedFile(field, path);
  if (bytes === undefined) return undefined;
  const { value, problems } = readYaml(decodeText(bytes));
  const [problem] = problems;
  if (problem !== undefined) return field.fail(`${path}:${problem.line}:${problem.column} is not valid JSON or YAML: ${problem.message}`);
  const schema = schemaDocument.safeParse(value).data;
  if (schema === undefined) return field.fail(`${path} holds no JSON Schema`);
  field.source.schemaFiles.set(path, schema);
  return schema;
}

/**
 * Reads a JSON Schema that is inline or in a file, and checks that it compiles.
 * @param names the built-in schemas, which the error message suggests
 */
export function readJsonSchema(field: Field, written: string | JsonSchema, names: readonly string[] = []): JsonSchema | undefined {
  // A text without a dot or a slash is not taken for a path.
  if (typeof written === 'string' && !/[./\\]/.test(written)) {
    const choices = names.length === 0 ? '' : `, or one of ${names.join(', ')}`;
    return field.fail(`unknown schema${didYouMean(written, names)}: write a JSON Schema, the path of a file${choices}`);
  }
  // A file is named by its path, or by `{ file: PATH }`.
  const reference = typeof written === 'object' && typeof written['file'] === 'string' ? written['file'] : written;
  const schema = typeof reference === 'string' ? readSchemaFile(field, reference) : reference;
  if (schema === undefined) return undefined;
  try {
    compileJsonSchema(schema);
    return schema;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    // Keeps only the first problem of the validator's (Ajv's) message, without its prefixes.
    const shortReason = reason
      .replace(/^(strict mode|schema is invalid): /, '')
      .replace(/, data\/.*| ignored(?= in schema)/s, '')
      .replace(/^data\//, '');
    return field.fail(`invalid JSON Schema: ${shortReason}`);
  }
}
