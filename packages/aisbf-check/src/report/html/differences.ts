import { html } from 'hono/html';
import { failedWith, text, texts } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { type Markup, NOTHING } from './markup.js';

/** Colours one line of a diff by its prefix: `-` for missing, `+` for added and `~` for changed. */
function diffLine(line: string): Markup {
  const cssClass = line.startsWith('-') ? 'fail' : line.startsWith('+') ? 'added' : 'unknown';
  return html`<span class="${cssClass}">${line}</span>
`;
}

function rowOf(testCase: JudgedCase): Markup {
  const others = texts(testCase, 'majorityNodes').join(', ');
  return html`<tr><th scope="row">${testCase.cell.node}</th><td>${text(testCase, 'item')}</td><td>${others === '' ? 'the declared value' : others}</td><td><pre>${texts(testCase, 'diff').map(diffLine)}</pre></td></tr>`;
}

/** Renders a table of the items in which a node differs from the majority of nodes, or from the declared value. */
export function differencesOf(view: RunView): Markup {
  const cases = view.cells.filter((testCase) => failedWith(testCase, 'differs', 'not-as-declared') && texts(testCase, 'diff').length > 0);
  if (cases.length === 0) return NOTHING;
  return html`<h2>Nodes that disagree</h2><div class="scroll" tabindex="0" role="region" aria-label="Nodes that disagree"><table><thead><tr><th scope="col">node</th><th scope="col">item</th><th scope="col">compared with</th><th scope="col"><span class="fail">- missing</span>, <span class="added">+ added</span>, <span class="unknown">~ changed</span></th></tr></thead><tbody>${cases.map(rowOf)}</tbody></table></div>`;
}
