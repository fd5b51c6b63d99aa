import { runnable } from '../model/runnable.js';

/**
 * Wraps text at spaces to `width` columns. A longer word gets its own line and is not broken, so that it can be copied. Lines after the first are
 * indented by `indent` spaces. `runnable` first adapts the aisbf-check commands in the text to how the program was started.
 */
export function wrap(text: string, width: number, indent = 0): string {
  const lineWidth = Math.max(20, width - indent);
  const lines: string[] = [];
  let line = '';
  for (const word of runnable(text).split(/\s+/)) {
    if (line !== '' && line.length + 1 + word.length > lineWidth) {
      lines.push(line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return [...lines, line].join(`\n${' '.repeat(indent)}`);
}
