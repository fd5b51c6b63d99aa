import { checkHeap, checkValueLength } from './record-limits.js';

/** Lines for a person, which an export begins with. */
export const REMARK = '#';

const SKIPPED = [REMARK, '//', '```'];

/** A value and the line where it begins, or why that is not JSON. */
export type JsonValue = { readonly line: number } & ({ readonly value: unknown } | { readonly error: unknown });

interface Punctuation {
  readonly opened: number;
  readonly closed: number;
  readonly commas: number;
}

/** Counts the brackets and commas outside of strings. */
function punctuationOf(text: string): Punctuation {
  const counts = { opened: 0, closed: 0, commas: 0 };
  let isInString = false;
  for (let index = 0; index < text.length; index += 1) {
    const character = text[index];
    if (character === '\\') index += 1;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === '{' || character === '[') counts.opened += 1;
    else if (character === '}' || character === ']') counts.closed += 1;
    else if (character === ',') counts.commas += 1;
  }
  return counts;
}

/** A shorter text takes a few megabytes at most when it is parsed. */
const LONG_TEXT = 250_000;
const BYTES_PER_OBJECT = 96;
const BYTES_PER_ENTRY = 32;

/** The heap that `JSON.parse` may need for a text: `[{},{}]` takes 20 times its length. */
function bytesToParse(text: string): number {
  const { opened, commas } = punctuationOf(text);
  return text.length + opened * BYTES_PER_OBJECT + commas * BYTES_PER_ENTRY;
}

function parsed(text: string, line: number): JsonValue {
  if (text.length > LONG_TEXT) checkHeap(bytesToParse(text));
  try {
    return { line, value: JSON.parse(text.endsWith(',') ? text.slice(0, -1) : text) };
  } catch (error) {
    return { line, error };
  }
}

/**
 * JSON values one after the other, each on one line or indented over many. A last line that a kill cut off is left out.
 * @throws {RecordTooLarge}
 */
export async function* jsonValues(batches: AsyncIterable<readonly string[]>): AsyncIterable<JsonValue> {
  let open: string[] = [];
  let [number, start, depth, openLength] = [0, 0, 0, 0];
  for await (const lines of batches) {
    for (const written of lines) {
      number += 1;
      const line = written.trim();
      if (line === '' || SKIPPED.some((mark) => line.startsWith(mark))) continue;
      if (open.length === 0) {
        const whole = parsed(line, number);
        if ('value' in whole) {
          yield whole;
          continue;
        }
        [start, depth] = [number, 0];
      }
      open.push(line);
      openLength += line.length + 1;
      // No JSON string spans lines.
      const { opened, closed } = punctuationOf(line);
      depth += opened - closed;
      // A crash may also leave zeros at the end: such a line is an error only if another follows.
      const isJson = /^[{[]/.test(open[0] ?? '');
      if (isJson ? depth > 0 : open.length === 1) continue;
      checkValueLength(openLength);
      yield parsed(isJson ? open.join('\n') : (open[0] ?? ''), start);
      [open, openLength] = [[], 0];
    }
    checkValueLength(openLength);
    // The list of lines is copied whenever it grows.
    checkHeap(open.length * BYTES_PER_ENTRY);
  }
  if (open.length > 1) yield parsed(open.join('\n'), start);
}
