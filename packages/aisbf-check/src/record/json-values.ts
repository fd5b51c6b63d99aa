import { checkHeap, checkValueLength } from './record-limits.js';

/** Starts a comment line. An exported record begins with such lines. */
export const REMARK = '#';

const SKIPPED_LINE_PREFIXES = [REMARK, '//', '```'];

/** A parsed value or a syntax error, with the line on which the value begins. */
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
const MIN_LENGTH_FOR_HEAP_CHECK = 250_000;
const BYTES_PER_OBJECT = 96;
const BYTES_PER_ENTRY = 32;

/** Estimates the heap that `JSON.parse` needs for a text. For example, `[{},{}]` takes 20 times its length. */
function bytesToParse(text: string): number {
  const { opened, commas } = punctuationOf(text);
  return text.length + opened * BYTES_PER_OBJECT + commas * BYTES_PER_ENTRY;
}

function parseValue(text: string, line: number): JsonValue {
  if (text.length > MIN_LENGTH_FOR_HEAP_CHECK) checkHeap(bytesToParse(text));
  try {
    return { line, value: JSON.parse(text.endsWith(',') ? text.slice(0, -1) : text) };
  } catch (error) {
    return { line, error };
  }
}

/**
 * Parses a sequence of JSON values, each on one line or indented over many. It ignores a truncated last line, which a killed run leaves.
 * @throws {RecordTooLarge}
 */
export async function* jsonValues(batches: AsyncIterable<readonly string[]>): AsyncIterable<JsonValue> {
  // These are the lines of a value that is not complete yet.
  let pendingLines: string[] = [];
  let pendingLength = 0;
  let lineNumber = 0;
  let startLine = 0;
  let depth = 0;
  for await (const lines of batches) {
    for (const written of lines) {
      lineNumber += 1;
      const line = written.trim();
      if (line === '' || SKIPPED_LINE_PREFIXES.some((mark) => line.startsWith(mark))) continue;
      if (pendingLines.length === 0) {
        const singleLine = parseValue(line, lineNumber);
        if ('value' in singleLine) {
          yield singleLine;
          continue;
        }
        [startLine, depth] = [lineNumber, 0];
      }
      pendingLines.push(line);
      pendingLength += line.length + 1;
      // No JSON string spans lines.
      const { opened, closed } = punctuationOf(line);
      depth += opened - closed;
      // A crash may also leave zeros at the end: such a line is an error only if another follows.
      const isJson = /^[{[]/.test(pendingLines[0] ?? '');
      if (isJson ? depth > 0 : pendingLines.length === 1) continue;
      checkValueLength(pendingLength);
      yield parseValue(isJson ? pendingLines.join('\n') : (pendingLines[0] ?? ''), startLine);
      [pendingLines, pendingLength] = [[], 0];
    }
    checkValueLength(pendingLength);
    // The list of lines is copied whenever it grows.
    checkHeap(pendingLines.length * BYTES_PER_ENTRY);
  }
  if (pendingLines.length > 1) yield parseValue(pendingLines.join('\n'), startLine);
}
