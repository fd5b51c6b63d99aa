import { Document, Scalar, visit } from 'yaml';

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
  return document.toString({ doubleQuotedAsJSON: true }).replaceAll('\uFFFD', String.raw`\uFFFD`);
}
