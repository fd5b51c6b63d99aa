import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/** This prefix and a name precede each record in a pack. Record parsers skip lines that begin with `#`. */
const TITLE = '#= ';

/** Compresses run records into one file, a "pack". They have much in common, so this takes half the space of separate files. */
export function pack(records: ReadonlyMap<string, string>): Buffer {
  const text = [...records]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, record]) => `${TITLE}${name}\n${record.trimEnd()}\n`)
    .join('');
  const bytes = Buffer.from(text);
  return brotliCompressSync(bytes, {
    params: {
      // Levels 10 and 11 take 20 times as long and save a tenth of the size.
      [constants.BROTLI_PARAM_QUALITY]: 9,
      // The largest window spans about 20 records.
      [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
      [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
    },
  });
}

/** Returns the records of a pack by name. */
export function unpack(packed: Buffer): ReadonlyMap<string, string> {
  const parts = `\n${brotliDecompressSync(packed).toString()}`.split(`\n${TITLE}`).slice(1);
  return new Map(
    parts.map((part) => {
      const end = part.indexOf('\n');
      return [part.slice(0, end), `${part.slice(end + 1).trimEnd()}\n`];
    }),
  );
}

/** Parses the events of one record, and skips its comment lines. */
export const eventsIn = (text: string): readonly unknown[] =>
  text.split('\n').flatMap((line): readonly unknown[] => (line === '' || line.startsWith('#') ? [] : [JSON.parse(line)]));
