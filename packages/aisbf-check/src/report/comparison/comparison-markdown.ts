import type { RunView } from '../../judge/run-view.js';
import type { Document } from '../document.js';
import { markdownCode, markdownRow, markdownText } from '../markdown-text.js';
import { acceptInstruction, comparisonRows, comparisonTitle } from './comparison-rows.js';

/** Renders the result of `gate --against` as a Markdown table, followed by the YAML lines that would accept the differences. */
export function renderComparisonMarkdown(view: RunView, { comparison }: Document): string {
  if (comparison === undefined) return '';
  const rows = comparisonRows(comparison).map(({ label, text }) => markdownRow([label, markdownText(text)]));
  const { acceptLines } = comparison;
  return [
    `### ${markdownText(comparisonTitle(comparison))}`,
    [markdownRow(['', '']), markdownRow(['---', '---']), ...rows].join('\n'),
    ...(acceptLines.length === 0 ? [] : [markdownText(acceptInstruction(view.ctx.cluster)), markdownCode(acceptLines.join('\n'), 'yaml')]),
  ].join('\n\n');
}
