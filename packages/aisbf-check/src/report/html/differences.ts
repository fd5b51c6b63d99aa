import { html } from 'hono/html';
import { dataString, dataStrings, failedWith } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { EMPTY_MARKUP, type Markup } from './markup.js';

function cssClassOf(line: string): string {
  if (line.startsWith('-')) return 'fail';
  if (line.startsWith('+')) return 'added';
  // The class of inconclusive results is reused for its amber colour.
  return 'unknown';
}

function diffLine(line: string): Markup {
  const cssClass = cssClassOf(line);
  return html`<span class="${cssClass}">${line}</span>
`;
}

function rowOf(judged: JudgedCase): Markup {
  const item = dataString(judged, 'item');
  const majorityNodes = dataStrings(judged, 'majorityNodes').join(', ');
  const comparedWith = majorityNodes === '' ? 'the declared value' : majorityNodes;
  const diff = dataStrings(judged, 'diff').map(diffLine);
  const { node } = judged.test;
  return html`<tr><th scope="row">${node}</th><td>${item}</td><td>${comparedWith}</td><td><pre>${diff}</pre></td></tr>`;
}

export function nodeDifferencesSection(view: RunView): Markup {
  const cases = view.cases.filter((judged) => failedWith(judged, 'differs', 'not-as-declared') && dataStrings(judged, 'diff').length > 0);
  if (cases.length === 0) return EMPTY_MARKUP;
  const diffLegend = html`<span class="fail">- missing</span>, <span class="added">+ added</span>, <span class="unknown">~ changed</span>`;
  const headerRow = html`<tr><th scope="col">node</th><th scope="col">item</th><th scope="col">compared with</th><th scope="col">${diffLegend}</th></tr>`;
  const table = html`<table><thead>${headerRow}</thead><tbody>${cases.map(rowOf)}</tbody></table>`;
  return html`<h2>Nodes that disagree</h2><div class="scroll" tabindex="0" role="region" aria-label="Nodes that disagree">${table}</div>`;
}
