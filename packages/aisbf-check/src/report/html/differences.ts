import { html } from 'hono/html';
import { failedWith, text, texts } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { type Markup, NOTHING } from './markup.js';

/** A line of a structural difference: `-` missing, `+` added, `~` changed. */
function lineOf(line: string): Markup {
  const kind = line.startsWith('-') ? 'fail' : line.startsWith('+') ? 'added' : 'unknown';
  return html`<span class="${kind}">${line}</span>
`;
}

function rowOf(testCase: JudgedCase): Markup {
  const others = texts(testCase, 'majorityNodes').join(', ');
  return html`<tr><th scope="row">${testCase.cell.node}</th><td>${text(testCase, 'item')}</td><td>${others === '' ? 'the declared value' : others}</td><td><pre>${texts(testCase, 'diff').map(lineOf)}</pre></td></tr>`;
}

/** What single nodes have otherwise than the others, or than declared. */
export function differencesOf(view: RunView): Markup {
  const cases = view.cells.filter((testCase) => failedWith(testCase, 'differs', 'not-as-declared') && texts(testCase, 'diff').length > 0);
  if (cases.length === 0) return NOTHING;
  return html`<h2>Nodes that disagree</h2><div class="scroll" tabindex="0" role="region" aria-label="Nodes that disagree"><table><thead><tr><th scope="col">node</th><th scope="col">item</th><th scope="col">compared with</th><th scope="col"><span class="fail">- missing</span>, <span class="added">+ added</span>, <span class="unknown">~ changed</span></th></tr></thead><tbody>${cases.map(rowOf)}</tbody></table></div>`;
}
