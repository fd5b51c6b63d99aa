import { Document, parseDocument, Scalar, visit } from 'yaml';

/** The checker removes invisible characters from YAML and replaces special spaces, unless they are escaped. */
const INVISIBLE = /(?=[\u00a0-\uffff])[\p{Cf}\p{Zs}]/gu;

const escapeInvisible = (quoted: string): string =>
  quoted.replaceAll(INVISIBLE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Escapes the invisible characters between double quotes, which version 0.1.2 wrote as they are. */
export function withQuotedTextsIntact(yaml: string): string {
  const ranges: (readonly [number, number])[] = [];
  visit(parseDocument(yaml), {
    Scalar(_key, { type, range }) {
      if (type === Scalar.QUOTE_DOUBLE && range) ranges.push([range[0], range[1]]);
    },
  });
  return ranges.reduceRight((text, [start, end]) => text.slice(0, start) + escapeInvisible(text.slice(start, end)) + text.slice(end), yaml);
}

/** Writes YAML that the checker reads back. Unquoted typographic marks and a bare U+FFFD would look to it like damage by an editor. */
export function yamlText(value: unknown): string {
  // Infinity means "no limit", which a cluster file expresses by omitting the key.
  const omitInfinity = (_key: unknown, item: unknown): unknown => (item === Number.POSITIVE_INFINITY ? undefined : item);
  const document = new Document(value, omitInfinity, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, scalar) {
      if (typeof scalar.value === 'string' && /[^ -~]|^<<$/.test(scalar.value)) scalar.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return escapeInvisible(document.toString({ doubleQuotedAsJSON: true })).replaceAll('\uFFFD', String.raw`\uFFFD`);
}
