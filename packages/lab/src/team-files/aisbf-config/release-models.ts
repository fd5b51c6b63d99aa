import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { memoize } from 'es-toolkit';
import { releaseLike, releasesFolder } from 'fake-aisbf/releases';
import { z } from 'zod';

/** The keywords of JSON Schema that Pydantic writes for AISBF's models. */
export interface FieldSchema {
  readonly $ref?: string;
  readonly anyOf?: readonly FieldSchema[];
  readonly type?: 'string' | 'integer' | 'number' | 'boolean' | 'null' | 'array' | 'object';
  readonly enum?: readonly string[];
  readonly items?: FieldSchema;
  readonly properties?: Readonly<Record<string, FieldSchema>>;
  readonly required?: readonly string[];
  /** It is true for a dictionary whose content the loader does not check. */
  readonly additionalProperties?: true | FieldSchema;
}

/** The Pydantic models of a release, by class name. */
export type ReleaseModels = Readonly<Record<string, FieldSchema>>;

const annotation = z.unknown().optional();

// The object is strict, so that a constraint that a new release adds is not ignored.
const fieldSchema: z.ZodType<FieldSchema> = z.lazy(() =>
  z
    .strictObject({
      $ref: z.string().exactOptional(),
      anyOf: z.array(fieldSchema).exactOptional(),
      type: z.enum(['string', 'integer', 'number', 'boolean', 'null', 'array', 'object']).exactOptional(),
      enum: z.array(z.string()).exactOptional(),
      items: fieldSchema.exactOptional(),
      properties: z.record(z.string(), fieldSchema).exactOptional(),
      required: z.array(z.string()).exactOptional(),
      additionalProperties: z.union([z.literal(true), fieldSchema]).exactOptional(),
      title: annotation,
      description: annotation,
      default: annotation,
    })
    .transform(({ title: _title, description: _description, default: _default, ...keywords }) => keywords),
);

export const parseModels = (text: string): ReleaseModels =>
  z.object({ $defs: z.record(z.string(), fieldSchema) }).parse(JSON.parse(text)).$defs;

/** A file of `releases/config-schemas` holds from its release until the next such file. */
export const modelsOf: (release: string) => ReleaseModels = memoize((release: string) => {
  const folder = join(releasesFolder(), 'config-schemas');
  const known = readdirSync(folder)
    .map((file) => ({ release: basename(file, '.json') }))
    .toSorted((left, right) => left.release.localeCompare(right.release, 'en', { numeric: true }));
  const nearest = releaseLike(release, known) ?? known.at(-1);
  return parseModels(readFileSync(join(folder, `${nearest?.release}.json`), 'utf8'));
});

/** Lists the schemas of which a value must match one, with references resolved. */
export function alternativesOf(schema: FieldSchema, models: ReleaseModels): readonly FieldSchema[] {
  if (schema.$ref !== undefined) return [models[basename(schema.$ref)] ?? {}];
  return schema.anyOf?.flatMap((alternative) => alternativesOf(alternative, models)) ?? [schema];
}
