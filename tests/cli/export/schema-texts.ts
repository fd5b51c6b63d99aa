import { readFileSync } from 'node:fs';
import { isPlainObject, omit, uniq } from 'es-toolkit';

interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly definitions?: Readonly<Record<string, Schema>>;
  readonly type?: string | readonly string[];
  readonly enum?: unknown;
  readonly const?: unknown;
  readonly pattern?: string;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | false;
}

/** A key that takes a text, such as `nodes.drain.reason`, with the values that the files have there. */
type TextKey = readonly [name: string, values: readonly unknown[]];

const alternativesOf = ({ anyOf = [], oneOf = [], allOf = [] }: Schema) => [...anyOf, ...oneOf, ...allOf];

function takesText(schema: Schema): boolean {
  const { type = alternativesOf(schema).length === 0 ? 'string' : [], pattern = '' } = schema;
  const takesWords = ['word', 'word/word', 'GET /word'].some((sample) => new RegExp(pattern).test(sample));
  return [type].flat().includes('string') && (schema.enum ?? schema.const) === undefined && takesWords;
}

/** Lists the keys of a JSON Schema that take a text. Below a shared definition, a key is named after that, as in `matcher.equals`. */
export function textKeysOf(schemaName: string, files: readonly unknown[]): readonly TextKey[] {
  const root: Schema = JSON.parse(
    readFileSync(new URL(`../../../packages/aisbf-check/schema/${schemaName}.schema.json`, import.meta.url), 'utf8'),
  );
  const visited = new Set<string>();

  function* walk(schema: Schema, name: string, values: readonly unknown[]): Generator<TextKey> {
    const definition = schema.$ref?.split('/').at(-1);
    if (definition !== undefined) {
      if (visited.has(definition) && values.length === 0) return;
      visited.add(definition);
      // Steps and defaults have the keys of a spec.
      return yield* walk((root.$defs ?? root.definitions)?.[definition] ?? {}, definition.replace(/^(step|defaults)$/, 'spec'), values);
    }
    const { items, properties = {}, additionalProperties } = schema;
    const maps = values.filter(isPlainObject);
    if (takesText(schema)) yield [name.replace(/^\./, ''), values];
    for (const alternative of alternativesOf(schema)) yield* walk(alternative, name, values);
    if (items) yield* walk(items, name, values.filter(Array.isArray).flat());
    for (const [key, property] of Object.entries(properties)) {
      const ofKey = maps.filter((map) => key in map).map((map) => map[key]);
      yield* walk(property, `${name}.${key}`, ofKey);
    }
    const ofOtherKeys = maps.flatMap((map) => Object.values(omit(map, Object.keys(properties))));
    if (additionalProperties) yield* walk(additionalProperties, `${name}.*`, ofOtherKeys);
  }
  return [...walk(root, '', files)];
}

export function keysWithout(word: string, keys: readonly TextKey[]): readonly string[] {
  const withWord = new Set(keys.filter(([, values]) => JSON.stringify(values).includes(word)).map(([name]) => name));
  return uniq(keys.map(([name]) => name)).filter((name) => !withWord.has(name));
}
