import pc from 'picocolors';
import type { Formatter } from 'picocolors/types.js';
import type { ResultStatus } from '../model/test-result.js';
import { forOthersText } from './terminal-text.js';

/** The colours of a report; every formatter is the identity where colour is off. */
export type Style = ReturnType<typeof pc.createColors>;

/** Colour on: for a terminal. Off: for files, pipes and `NO_COLOR`. What is made with it goes through `terminalText`. */
export function styleOf(color: boolean): Style {
  const colors = pc.createColors(color);
  const { bold, dim, cyan, green, red, yellow } = colors;
  return {
    ...colors,
    bold: forOthersText(bold),
    dim: forOthersText(dim),
    cyan: forOthersText(cyan),
    green: forOthersText(green),
    red: forOthersText(red),
    yellow: forOthersText(yellow),
  };
}

/** The colour of a result. */
export const paintOf = (style: Style, status: ResultStatus): Formatter => {
  if (status === 'pass') return style.green;
  if (status === 'fail') return style.red;
  return status === 'unknown' ? style.yellow : style.dim;
};

/** Whether a stream takes colour: a terminal, and nobody said no (https://no-color.org: any value but the empty one counts). */
export function takesColor(stream: { readonly isTTY?: boolean | undefined }, env: Readonly<Record<string, string | undefined>>): boolean {
  return stream.isTTY === true && (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb';
}
