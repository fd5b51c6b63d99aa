import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import { encodingOf } from '../cluster-file/decode-text.js';
import { messageOf, RecordError } from './record-error.js';
import { checkBytes, checkLines, checkValueLength, RecordTooLarge } from './record-limits.js';

const GZIP = '1f8b';
/** By their first bytes. GitHub hands out artifacts as ZIP. */
const ARCHIVES = { ZIP: '504b0304', Zstandard: '28b52ffd', xz: 'fd377a58', bzip2: '425a68', '7z': '377abcaf' };

/** With the default of 16 kB, unpacking takes several times as long. */
const CHUNKS = { chunkSize: 256 * 1024 };

const unreadable = (path: string, why: string, advice: string, cause?: unknown): RecordError =>
  new RecordError(`Failed to read the run record ${path}: ${why}. Please ${advice}.`, { cause });

/** The file is opened once: it may be a pipe. */
async function* bytesOf(path: string): AsyncIterable<Buffer> {
  const file = createReadStream(path);
  try {
    const chunks: AsyncIterableIterator<Buffer> = file[Symbol.asyncIterator]();
    const first = await chunks.next();
    if (first.done) return;
    const all = (async function* () {
      yield first.value;
      yield* chunks;
    })();
    const start = first.value.toString('hex', 0, 4);
    const [archive] = Object.entries(ARCHIVES).find(([, mark]) => start.startsWith(mark)) ?? [];
    if (archive !== undefined) throw unreadable(path, `it is packed with ${archive}`, 'unpack it first');
    if (!start.startsWith(GZIP) && !path.endsWith('.br')) return yield* all;
    const { createBrotliDecompress, createGunzip } = await import('node:zlib');
    // An error destroys the last stream, and so is thrown here.
    yield* pipeline(all, start.startsWith(GZIP) ? createGunzip(CHUNKS) : createBrotliDecompress(CHUNKS), () => undefined);
  } finally {
    file.destroy();
  }
}

const LINE_FEED = 0x0a;

function countLineFeeds(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(LINE_FEED); at !== -1; at = bytes.indexOf(LINE_FEED, at)) {
    // A call of `indexOf` for each of many empty lines would be slow.
    for (; bytes[at] === LINE_FEED; at++) count++;
  }
  return count;
}

/**
 * Refuses a file that is too large before any of it is parsed, which is many times slower than unpacking it. A pipe can be read only once, so it is
 * counted while it is parsed.
 * @throws {RecordTooLarge}
 */
export async function checkFileSize(path: string): Promise<void> {
  try {
    const file = await stat(path);
    if (!file.isFile()) return;
    checkBytes(file.size);
    let size = 0;
    let lines = 0;
    for await (const bytes of bytesOf(path)) {
      size += bytes.length;
      lines += countLineFeeds(bytes);
      checkBytes(size);
      checkLines(lines);
    }
  } catch (error) {
    // Reading the file meets every other error again, and explains it.
    if (error instanceof RecordTooLarge) throw error;
  }
}

async function* textOf(path: string): AsyncIterable<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let size = 0;
  try {
    // Never flushed: a kill may have cut the last character.
    for await (const bytes of bytesOf(path)) {
      size += bytes.length;
      checkBytes(size);
      decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
      yield decoder.decode(bytes, { stream: true });
    }
  } catch (cause) {
    if (cause instanceof RecordError || cause instanceof RecordTooLarge) throw cause;
    if (cause instanceof Error && 'code' in cause && cause.code === 'ERR_ENCODING_INVALID_ENCODED_DATA')
      throw unreadable(path, 'it is neither UTF-8 nor UTF-16', 'use the original file, or save it as UTF-8', cause);
    throw unreadable(path, messageOf(cause), 'name a file that can be read', cause);
  }
}

/** The lines of a record in batches, also if it was compressed or saved on another system. @throws {RecordError | RecordTooLarge} */
export const linesOf = (path: string): AsyncIterable<readonly string[]> => splitLines(textOf(path));

export async function* splitLines(chunks: AsyncIterable<string>): AsyncIterable<readonly string[]> {
  // The pieces of a line that has not ended: joined once, as a line may be many times longer than what is read at a time.
  let open: string[] = [];
  let openLength = 0;
  let lineCount = 0;
  let isAfterReturn = false;
  for await (const chunk of chunks) {
    const text = isAfterReturn && chunk.startsWith('\n') ? chunk.slice(1) : chunk;
    isAfterReturn = chunk.endsWith('\r');
    const [end = '', ...lines] = text.split(text.includes('\r') ? /\r\n?|\n/ : '\n');
    open.push(end);
    openLength += end.length;
    lineCount += lines.length;
    checkValueLength(openLength);
    checkLines(lineCount);
    const next = lines.pop();
    if (next === undefined) continue;
    const first = open.join('');
    open = [next];
    openLength = next.length;
    yield [first, ...lines];
  }
  yield [open.join('')];
}
