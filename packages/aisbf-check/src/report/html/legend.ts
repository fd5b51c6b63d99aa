import { html } from 'hono/html';
import type { Markup } from './markup.js';

/** Renders the legend of a chart. `meanings` maps the CSS class of each colour to its label, as in `{ fail: 'no response' }`. */
export function colourLegend(meanings: Readonly<Record<string, string>>): Markup {
  const items = Object.entries(meanings).map(([colour, meaning]) => html`<li><span class="swatch ${colour}"></span>${meaning}</li>`);
  return html`<ul class="legend" aria-label="Legend">${items}</ul>`;
}
