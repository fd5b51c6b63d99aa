import { stripVTControlCharacters } from 'node:util';
import { runnable } from '../model/runnable.js';

const MIN_LINE_WIDTH = 20;

/** Colour codes take no column. */
export const columnsOf = (text: string): number => stripVTControlCharacters(text).length;

/**
 * Wraps text at spaces to `width` columns. A longer word gets its own line and is not broken, so that it can be copied. Lines after the first are
 * indented by `indent` spaces.
 */
export function wrap(text: string, width: number, indent = 0): string {
  const lineWidth = Math.max(MIN_LINE_WIDTH, width - indent);
  const words = runnable(text).split(/\s+/);
  const lines: string[] = [];
  let line = '';
  for (const word of words) {
    if (line !== '' && columnsOf(line) + 1 + columnsOf(word) > lineWidth) {
      lines.push(line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return [...lines, line].join(`\n${' '.repeat(indent)}`);
}
