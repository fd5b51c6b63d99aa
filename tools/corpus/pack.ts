import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/** Stands before each record of a pack. Readers of records skip such lines. */
const TITLE = '#= ';

/** Records packed together: half the size of each alone, since they have much in common. */
export function pack(records: ReadonlyMap<string, string>): Buffer {
  const text = [...records]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, record]) => `${TITLE}${name}\n${record.trimEnd()}\n`)
    .join('');
  const whole = Buffer.from(text);
  return brotliCompressSync(whole, {
    params: {
      // The two above it take twenty times as long for a tenth of the size.
      [constants.BROTLI_PARAM_QUALITY]: 9,
      // So far back it looks for what it has seen: some twenty records.
      [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
      [constants.BROTLI_PARAM_SIZE_HINT]: whole.length,
    },
  });
}

/** The records of a pack by name. */
export function unpack(packed: Buffer): ReadonlyMap<string, string> {
  const parts = `\n${brotliDecompressSync(packed).toString()}`.split(`\n${TITLE}`).slice(1);
  return new Map(
    parts.map((part) => {
      const end = part.indexOf('\n');
      return [part.slice(0, end), `${part.slice(end + 1).trimEnd()}\n`];
    }),
  );
}

/** The events of one record, without its remarks. */
export const eventsIn = (text: string): readonly unknown[] =>
  text.split('\n').flatMap((line): readonly unknown[] => (line === '' || line.startsWith('#') ? [] : [JSON.parse(line)]));
