import { html } from 'hono/html';
import type { Markup } from './markup.js';

/** Explains the colours of a picture. `meanings` holds what each colour stands for, by its class in the style sheet. */
export function colourLegend(meanings: Readonly<Record<string, string>>): Markup {
  const items = Object.entries(meanings).map(([colour, meaning]) => html`<li><span class="swatch ${colour}"></span>${meaning}</li>`);
  return html`<ul class="legend" aria-label="Legend">${items}</ul>`;
}
