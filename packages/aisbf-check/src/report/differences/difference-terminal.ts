import type { Difference } from '../../differences/difference.js';
import type { Style } from '../style.js';
import { wrap } from '../wrap.js';
import { COMPARED_LABEL, differenceText } from './difference-text.js';

const LABEL_WIDTH = 13;
const REQUEST_INDENT = LABEL_WIDTH + 2;
const ROW_INDENT = REQUEST_INDENT + 2;
const HANGING_INDENT = 2;

/** Returns the lines of the field `compared`, aligned with the other fields of a finding. */
export function differenceLines(differences: readonly Difference[], style: Style, width: number): readonly string[] {
  return differences.map(differenceText).flatMap(({ request, rows }, index) => [
    `  ${style.dim((index === 0 ? COMPARED_LABEL : '').padEnd(LABEL_WIDTH))}${wrap(request, width, REQUEST_INDENT)}`,
    ...rows.map(({ targets, response, isExpected }) => {
      const paint = isExpected ? style.green : style.red;
      return `${' '.repeat(ROW_INDENT)}${paint(wrap(`${targets}: ${response}`, width, ROW_INDENT + HANGING_INDENT))}`;
    }),
  ]);
}
