import type { RunView } from '../../judge/run-view.js';
import type { Document } from '../document.js';
import { markdownCode, markdownRow, markdownText } from '../markdown-text.js';
import { acceptInstruction, comparisonRows, comparisonTitle } from './comparison-rows.js';

export function renderComparisonMarkdown(view: RunView, { comparison }: Document): string {
  if (comparison === undefined) return '';
  const rows = comparisonRows(comparison).map(({ label, text }) => markdownRow([label, markdownText(text)]));
  const { acceptLines } = comparison;
  const emptyHeader = [markdownRow(['', '']), markdownRow(['---', '---'])];
  const blocks = [`### ${markdownText(comparisonTitle(comparison))}`, [...emptyHeader, ...rows].join('\n')];
  if (acceptLines.length > 0) blocks.push(markdownText(acceptInstruction(view.ctx.cluster)), markdownCode(acceptLines.join('\n'), 'yaml'));
  return blocks.join('\n\n');
}
