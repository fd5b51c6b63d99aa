import { checkHeap, checkValueLength } from './record-limits.js';

// Users may have indented the record, or pasted it with comments and Markdown fences.

/** An exported record begins with such lines. */
export const COMMENT_PREFIX = '#';

const SKIPPED_LINE_PREFIXES = [COMMENT_PREFIX, '//', '```'];

export type JsonValue = { readonly line: number } & ({ readonly value: unknown } | { readonly error: unknown });

interface Punctuation {
  readonly opened: number;
  readonly closed: number;
  readonly commas: number;
}

function countPunctuation(text: string): Punctuation {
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

/** Parsing a shorter text takes a few megabytes at most, so the free heap is not checked for it. */
const MIN_LENGTH_FOR_HEAP_CHECK = 250_000;
const BYTES_PER_OBJECT = 96;
const BYTES_PER_ENTRY = 32;

/** Estimates the heap that `JSON.parse` needs for a text. For example, `[{},{}]` takes 20 times its length. */
function bytesToParse(text: string): number {
  const { opened, commas } = countPunctuation(text);
  return text.length + opened * BYTES_PER_OBJECT + commas * BYTES_PER_ENTRY;
}

function parseValue(text: string, line: number): JsonValue {
  if (text.length > MIN_LENGTH_FOR_HEAP_CHECK) checkHeap(bytesToParse(text));
  try {
    const withoutTrailingComma = text.endsWith(',') ? text.slice(0, -1) : text;
    return { line, value: JSON.parse(withoutTrailingComma) };
  } catch (error) {
    return { line, error };
  }
}

/**
 * Parses a sequence of JSON values, each on one line or indented over many. It ignores a truncated last line, which a killed run leaves.
 * @throws {RecordTooLarge}
 */
export async function* jsonValues(batches: AsyncIterable<readonly string[]>): AsyncIterable<JsonValue> {
  let pendingLines: string[] = [];
  let pendingLength = 0;
  let lineNumber = 0;
  let startLine = 0;
  let depth = 0;
  for await (const lines of batches) {
    for (const rawLine of lines) {
      lineNumber += 1;
      const line = rawLine.trim();
      if (line === '' || SKIPPED_LINE_PREFIXES.some((mark) => line.startsWith(mark))) continue;
      if (pendingLines.length === 0) {
        const singleLine = parseValue(line, lineNumber);
        if ('value' in singleLine) {
          yield singleLine;
          continue;
        }
        startLine = lineNumber;
        depth = 0;
      }
      pendingLines.push(line);
      pendingLength += line.length + 1;
      // A JSON string cannot span lines, so brackets can be counted line by line.
      const { opened, closed } = countPunctuation(line);
      depth += opened - closed;
      const firstLine = pendingLines[0] ?? '';
      const startsLikeJson = /^[{[]/.test(firstLine);
      // Text that is not JSON is an error only if another line follows. As the last line, it may be the NUL bytes that a crash left.
      const needsMoreLines = startsLikeJson ? depth > 0 : pendingLines.length === 1;
      if (needsMoreLines) continue;
      checkValueLength(pendingLength);
      yield parseValue(startsLikeJson ? pendingLines.join('\n') : firstLine, startLine);
      pendingLines = [];
      pendingLength = 0;
    }
    checkValueLength(pendingLength);
    // An array is copied when it grows, so the heap needs room for a second copy of `pendingLines`.
    checkHeap(pendingLines.length * BYTES_PER_ENTRY);
  }
  if (pendingLines.length > 1) yield parseValue(pendingLines.join('\n'), startLine);
}
