import type { RunView } from '../../judge/run-view.js';
import type { Document } from '../document.js';
import { MAX_FACTS } from '../finding-text.js';
import type { Style } from '../style.js';
import { wrap } from '../wrap.js';
import { acceptInstruction, comparisonRows, comparisonTitle } from './comparison-rows.js';

const LABEL_WIDTH = 13;
const INDENT = '  ';

interface TerminalReport {
  readonly view: RunView;
  readonly document: Document;
  readonly style: Style;
  readonly width: number;
}

/** The YAML lines that accept the differences are neither indented nor wrapped, so they can be pasted. */
export function renderComparison({ view, document: { comparison }, style, width }: TerminalReport): string {
  const wrapUnindented = (text: string): string => wrap(text, width, 0);
  if (comparison === undefined) return '';
  const rows = comparisonRows(comparison);
  // The report prints a finding about the differences above this section. That finding already lists up to `MAX_FACTS` differences.
  const findingListsAll = rows.filter(({ label }) => label === 'differs').length <= MAX_FACTS;
  const shownRows = findingListsAll ? rows.filter(({ label }) => label !== 'differs') : rows;
  const lines = shownRows.map(
    ({ label, text }) => `${INDENT}${style.dim(label.padEnd(LABEL_WIDTH))}${wrap(text, width, INDENT.length + LABEL_WIDTH)}`,
  );
  const { acceptLines } = comparison;
  const acceptSection = acceptLines.length === 0 ? [] : ['', wrapUnindented(acceptInstruction(view.ctx.cluster)), '', ...acceptLines];
  return [style.bold(wrapUnindented(comparisonTitle(comparison))), ...lines, ...acceptSection].join('\n');
}
