import { posix } from 'node:path';
import { mapValues, omit } from 'es-toolkit';
import get from 'es-toolkit/compat/get';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { JsonSchema } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';

/** Below these keywords are values, in which `$ref` is an ordinary key. */
const VALUE_KEYWORDS = ['const', 'enum', 'default', 'example', 'examples'];
/** Below these keywords are names, which may equal a keyword. */
const NAME_KEYWORDS = ['properties', 'patternProperties', 'dependentSchemas', 'definitions', '$defs'];

export const keysOfPointer = (pointer: string): readonly string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((key) => decodeURIComponent(key).replaceAll('~1', '/').replaceAll('~0', '~'));

export interface Bundle {
  /** The copied schemas, such as `all.yaml#/$defs/id`. Each comes after the schema that first names it. */
  readonly places: readonly string[];
  /** Returns the schema with the first `count` copies. The others accept everything. */
  upTo(count: number): JsonSchema;
}

/**
 * Copies every schema that a `$ref` names in another file into `$defs`, so that a run record can be judged without those files.
 * @param rootPath the file of the schema, or an empty text for an inline schema. Paths start from the folder of the spec file.
 * @param readFile returns undefined after it has reported why it cannot read a file
 * @throws if a reference names an address, or a place that its file does not have
 */
export function withReferencedSchemas(root: JsonSchema, rootPath: string, readFile: (path: string) => JsonSchema | undefined): Bundle {
  if (typeof root === 'boolean') return { places: [], upTo: () => root };
  const names = new Map<string, string>();
  const copies: Record<string, Json> = {};

  function localReference(reference: string, from: string): string {
    const inFile = from === rootPath ? '' : ` in ${from}`;
    if (/^[a-z][\w+.-]+:/i.test(reference))
      throw new Error(`$ref ${reference}${inFile} is not fetched; save that schema, and name its file`);
    const [file = '', fragment = ''] = reference.split('#');
    const path = file === '' ? from : posix.join(posix.dirname(from), decodeURIComponent(file));
    if (path === rootPath) return `#${fragment}`;
    const isAnchor = /^[^/]/.test(fragment);
    const pointer = isAnchor ? '' : fragment;
    const place = `${path}#${pointer}`;
    if (!names.has(place)) {
      const name = `referenced-${names.size + 1}`;
      names.set(place, name);
      const document = readFile(path);
      const target: Json | undefined =
        pointer === '' || document === undefined ? (document ?? true) : get(document, keysOfPointer(pointer));
      if (target === undefined) throw new Error(`${path} has nothing at #${pointer}${inFile && `, which a $ref${inFile} names`}`);
      copies[name] = rewrite(isJsonObject(target) ? omit(target, ['$id', '$schema']) : target, path);
    }
    return isAnchor ? `#${fragment}` : `#/$defs/${names.get(place)}`;
  }

  function rewrite(schema: Json, from: string): Json {
    if (isJsonList(schema)) return schema.map((item) => rewrite(item, from));
    return isJsonObject(schema) ? rewriteKeywords(schema, from) : schema;
  }

  function rewriteKeywords(schema: Readonly<Record<string, Json>>, from: string): Record<string, Json> {
    return mapValues(schema, (value, keyword) => {
      if (keyword === '$ref' && typeof value === 'string') return localReference(value, from);
      if (NAME_KEYWORDS.includes(keyword) && isJsonObject(value)) return mapValues(value, (inner) => rewrite(inner, from));
      return VALUE_KEYWORDS.includes(keyword) ? value : rewrite(value, from);
    });
  }

  const { $defs, ...keywords } = rewriteKeywords(root, rootPath);
  const copiesUpTo = (count: number) => [...names.values()].map((name, index) => [name, index < count ? copies[name] : true]);
  return {
    places: [...names.keys()].map((place) => place.replace(/#$/, '')),
    upTo: (count) => ({ ...keywords, $defs: { ...(isJsonObject($defs) ? $defs : {}), ...Object.fromEntries(copiesUpTo(count)) } }),
  };
}
