import type { RunView } from '../../judge/run-view.js';
import type { Document } from '../document.js';
import { MAX_FACTS } from '../finding-text.js';
import type { Style } from '../style.js';
import { wrap } from '../wrap.js';
import { acceptInstruction, comparisonRows, comparisonTitle } from './comparison-rows.js';

const LABEL_WIDTH = 13;

interface TerminalReport {
  readonly view: RunView;
  readonly document: Document;
  readonly style: Style;
  readonly width: number;
}

/** Renders the result of `gate --against` for a terminal. The YAML lines that accept the differences are neither indented nor wrapped, so they can be pasted. */
export function renderComparison({ view, document: { comparison }, style, width }: TerminalReport): string {
  if (comparison === undefined) return '';
  const rows = comparisonRows(comparison);
  // If there are only a few differences, the finding above this section already lists them all.
  const isInFinding = rows.filter(({ label }) => label === 'differs').length <= MAX_FACTS;
  const lines = rows
    .filter(({ label }) => label !== 'differs' || !isInFinding)
    .map(({ label, text }) => `  ${style.dim(label.padEnd(LABEL_WIDTH))}${wrap(text, width, LABEL_WIDTH + 2)}`);
  const { acceptLines } = comparison;
  const acceptSection = acceptLines.length === 0 ? [] : ['', wrap(acceptInstruction(view.ctx.cluster), width, 0), '', ...acceptLines];
  return [style.bold(wrap(comparisonTitle(comparison), width, 0)), ...lines, ...acceptSection].join('\n');
}
