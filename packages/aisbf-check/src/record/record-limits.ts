import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

// Limits on the size of a run record, so that reading a huge file ends with an explanation instead of an out-of-memory crash.

const MB = 1_000_000;
const MIB = 2 ** 20;

/** The limits leave room for the merged record of a 1,000-node cluster: 249 MB in 200,000 lines, or in 12 million lines if indented. */
const MAX_BYTES = 1_000 * MB;
const MAX_LINES = 50_000_000;
/** V8 has no string longer than 536 million characters. */
const MAX_VALUE_LENGTH = 500 * MB;

/** The extra heap that evaluating a run takes for each recorded request (measured with `npm run bench -- scale`). */
const EVALUATION_BYTES_PER_OBSERVATION = 5_500;

export class RecordTooLarge extends Error {
  override readonly name = 'RecordTooLarge';
}

const overLimit = (reason: string): RecordTooLarge =>
  new RecordTooLarge(
    `${reason} (aisbf-check explain limits). Please check that it is a run record, or split the run with --node or --route.`,
  );

export function checkBytes(bytes: number): void {
  if (bytes > MAX_BYTES) throw overLimit(`its content is larger than the limit of ${MAX_BYTES / MB} MB`);
}

export function checkLines(lines: number): void {
  if (lines > MAX_LINES) throw overLimit(`it has more lines than the limit of ${MAX_LINES / 1e6} million`);
}

/** Joining the pieces of a value takes up to two bytes for each character. */
export function checkValueLength(length: number): void {
  if (length > MAX_VALUE_LENGTH) throw overLimit(`a line or JSON value is longer than the limit of ${MAX_VALUE_LENGTH / MB} MB`);
  checkHeap(2 * length);
}

export function assertEnoughHeapToEvaluate(runs: readonly { readonly observations: readonly unknown[] }[]): void {
  checkHeap(runs.reduce((sum, { observations }) => sum + observations.length, 0) * EVALUATION_BYTES_PER_OBSERVATION);
}

/** V8's reported limit includes the young generation, which cannot hold a record. So `--max-old-space-size` is used if it is set. */
function heapLimit(): number {
  const options = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ');
  const matches = [...options.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)];
  // If the option is given several times, the last value applies.
  const configuredMib = matches.at(-1)?.[1];
  const configuredBytes = configuredMib === undefined ? Number.POSITIVE_INFINITY : Number(configuredMib) * MIB;
  return Math.min(configuredBytes, getHeapStatistics().heap_size_limit);
}

const HEAP_LIMIT = heapLimit();
/** Garbage is collected only this far above a limit, so that a heap near the limit does not cause one collection after the other. */
const COLLECTION_GAP = 0.1;
const REFUSE_ABOVE = 0.8;

export function isHeapFullerThan(share: number, moreBytes = 0): boolean {
  const neededShareOfHeap = (): number => (getHeapStatistics().used_heap_size + moreBytes) / HEAP_LIMIT;
  if (neededShareOfHeap() <= share + COLLECTION_GAP) return false;
  // The used size includes garbage, such as records that were read before. So force a garbage collection, and measure again.
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return neededShareOfHeap() > share;
}

export function heapLimitAdvice(): string {
  const limitMib = Math.round(HEAP_LIMIT / MIB);
  return `the memory limit of ${limitMib} MB that Node.js has here. Please raise that limit with NODE_OPTIONS=--max-old-space-size=${Math.max(4096, 2 * limitMib)}`;
}

/** Throws if `moreBytes` would not fit into the heap. Without this check V8 would abort the process, which no code can catch. */
export function checkHeap(moreBytes: number): void {
  if (isHeapFullerThan(REFUSE_ABOVE, moreBytes)) throw new RecordTooLarge(`it is too large for ${heapLimitAdvice()}`);
}
