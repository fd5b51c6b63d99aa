import { html } from 'hono/html';
import type { RunView } from '../../judge/run-view.js';
import { acceptInstruction, comparisonRows, comparisonTitle } from '../comparison/comparison-rows.js';
import type { Document } from '../document.js';
import { EMPTY_MARKUP, type Markup } from './markup.js';

export function comparisonSection(view: RunView, { comparison }: Document): Markup {
  if (comparison === undefined) return EMPTY_MARKUP;
  const rows = comparisonRows(comparison).map(({ label, text }) => html`<dt>${label}</dt><dd>${text}</dd>`);
  const { acceptLines } = comparison;
  const acceptSection =
    acceptLines.length === 0 ? EMPTY_MARKUP : html`<p>${acceptInstruction(view.ctx.cluster)}</p><pre>${acceptLines.join('\n')}</pre>`;
  return html`<h2>${comparisonTitle(comparison)}</h2><dl>${rows}</dl>${acceptSection}`;
}
