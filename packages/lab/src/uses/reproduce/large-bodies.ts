import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MARKER_IN_JSON } from 'aisbf-check/runs';
import { memoize } from 'es-toolkit';
import { z } from 'zod';
import type { ApplicationRequest } from './application/application-requests.js';

/** A longer value makes a test or a lab.json hard to read. */
const MAX_INLINE_LENGTH = 20_000;

/** Stands for the cache marker in a file, because the marker itself is invisible. */
export const MARKER_PLACEHOLDER = '{{cache-bypass}}';

export interface BodyFile {
  readonly name: string;
  readonly text: string;
}

/** Returns a file for each request whose body is large. `reproduce --config` may write `request-N.json` into the same folder. */
export function bodyFilesOf(requests: readonly ApplicationRequest[]): ReadonlyMap<ApplicationRequest, BodyFile> {
  const files = new Map<ApplicationRequest, BodyFile>();
  for (const request of requests) {
    const { json } = request;
    const text = json === undefined ? (request.text ?? '') : JSON.stringify(json).split(MARKER_IN_JSON).join(MARKER_PLACEHOLDER);
    if (text.length > MAX_INLINE_LENGTH)
      files.set(request, { name: `body-${files.size + 1}.${json === undefined ? 'txt' : 'json'}`, text });
  }
  return files;
}

/** Stands in lab.json for a value that a body file holds. */
const referenceSchema = z.strictObject({
  $file: z.string().regex(/^body-\d+\.(json|txt)$/),
  path: z.array(z.string()),
  /** Rules find a prompt without the white space at its ends. */
  isTrimmed: z.literal(true).optional(),
});
type Reference = z.infer<typeof referenceSchema>;

const contentOf = ({ name, text }: BodyFile): unknown =>
  name.endsWith('.json') ? JSON.parse(text.replaceAll(MARKER_PLACEHOLDER, '')) : text;

const entriesOf = (value: unknown): readonly (readonly [string, unknown])[] =>
  typeof value === 'object' && value !== null ? Object.entries(value) : [];

/** Lists the large values in a body, each by its JSON. */
function largeValuesIn(value: unknown, reference: Reference): readonly (readonly [string, Reference])[] {
  const json = JSON.stringify(value);
  if (json.length <= MAX_INLINE_LENGTH) return [];
  const trimmed = typeof value === 'string' ? [[JSON.stringify(value.trim()), { ...reference, isTrimmed: true }] as const] : [];
  const inner = entriesOf(value).flatMap(([key, item]) => largeValuesIn(item, { ...reference, path: [...reference.path, key] }));
  return [...trimmed, ...inner, [json, reference]];
}

/** Formats a value as JSON, with a reference in place of each large part that one of the files holds. */
export function stringifyWithReferences(value: unknown, files: readonly BodyFile[]): string {
  const references = new Map(files.flatMap((file) => largeValuesIn(contentOf(file), { $file: file.name, path: [] })));
  return JSON.stringify(value, (_key, item: unknown) => references.get(JSON.stringify(item)) ?? item, 2);
}

/** @throws if the text is not JSON, or a file that it refers to cannot be read or lacks the value */
export function parseWithReferences(text: string, folder: string): unknown {
  const read = memoize((name: string) => contentOf({ name, text: readFileSync(join(folder, name), 'utf8') }));
  function resolve({ $file, path, isTrimmed }: Reference): unknown {
    const value = path.reduce((parent, key) => entriesOf(parent).find(([name]) => name === key)?.[1], read($file));
    if (value === undefined) throw new Error(`${$file} has no ${path.join('.')}`);
    return isTrimmed && typeof value === 'string' ? value.trim() : value;
  }
  return JSON.parse(text, (_key, item: unknown) => {
    const reference = referenceSchema.safeParse(item).data;
    return reference === undefined ? item : resolve(reference);
  });
}
