import { uniq } from 'es-toolkit';
import { html } from 'hono/html';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import type { Document } from '../document.js';
import { columnOf, type GridMark, markOf, SHARED_COLUMNS, suspectColumnsOf } from '../grid-data.js';
import { conversationOf, hasSeveralTurns } from '../specs/conversation.js';
import { casesBySpec } from '../specs/spec-cases.js';
import { failureDetails, type SpecFailure, specFailures } from '../specs/spec-failures.js';
import {
  convergenceText,
  lackingPermissionText,
  latencyText,
  type SpecRow,
  STATUS_WORDS,
  specRows,
  statusCounts,
} from '../specs/spec-rows.js';
import type { SpecTestSummary } from '../specs/spec-summary.js';
import { targetText } from '../specs/test-name.js';
import { MARKS } from '../words.js';
import { worstFirst } from '../worst-first.js';
import { conversationField, withPlainReplies } from './conversation.js';
import { EMPTY_MARKUP, type Markup } from './markup.js';

const MAX_ROWS = 500;
/** Further failures are collapsed, because many specs often fail for one cause. */
const MAX_OPEN_FAILURES = 1;
const MAX_FAILURES = 100;

function testItem(test: SpecTestSummary, view: RunView): Markup {
  const reason = test.status === 'pass' ? '' : withPlainReplies(test.reason, view);
  const details = [latencyText([test]), convergenceText([test]), reason].filter(Boolean);
  return html`<li><span class="${test.status}">${STATUS_WORDS[test.status]}</span> ${targetText(test)} <span class="dim">${details.join(' · ')}</span></li>`;
}

function specRow({ spec, result, latency, convergence }: SpecRow, marks: readonly (GridMark | undefined)[], view: RunView): Markup {
  const source = [`${spec.file}:${spec.line}`, ...spec.tags].join(' · ');
  const tests = worstFirst(spec.tests, ({ status }) => [status]);
  const name = html`<details><summary>${spec.name}</summary><p class="dim">${source}</p><ul>${tests.map((test) => testItem(test, view))}</ul></details>`;
  const dimNote = (text: string): Markup => (text === '' ? EMPTY_MARKUP : html`<p class="dim">${text}</p>`);
  // The marks say neither why a spec did not run, nor that it is flaky or only a warning.
  const areMarksEnough = spec.status === 'pass' ? !tests.some(({ flaky }) => flaky) : spec.status === 'fail' && spec.severity === 'error';
  const fields = marks.map((mark) => html`<td class="${mark?.status ?? ''}">${mark?.text ?? ''}</td>`);
  return html`<tr><th scope="row">${name}${dimNote(areMarksEnough ? '' : result)}${dimNote(convergence)}</th>${fields}<td>${latency}</td></tr>`;
}

function specGrid(view: RunView, rows: readonly SpecRow[], suspects: readonly string[]): Markup {
  const casesByName = new Map(casesBySpec(view).map(({ spec, cases }) => [spec.name, mapByKnownKey(cases, columnOf)]));
  const usedColumns = new Set([...casesByName.values()].flatMap((byColumn) => [...byColumn.keys()]));
  const columns = [...view.ctx.cluster.nodes.map(({ id }) => id), ...SHARED_COLUMNS].filter((column) => usedColumns.has(column));
  const marksOf = ({ spec }: SpecRow) => columns.map((column) => markOf(casesByName.get(spec.name)?.get(column) ?? []));
  // A suspect may have no cross, because its tests were withheld or passed.
  const suspectNote = (column: string): Markup => (suspects.includes(column) ? html` <small class="fail">suspect</small>` : EMPTY_MARKUP);
  const head = [...columns, 'latency'].map(
    (column) => html`<th scope="col"><span>${column.replace(/^\//, '')}${suspectNote(column)}</span></th>`,
  );
  const table = html`<table class="grid specs"><thead><tr><th scope="col">spec</th>${head}</tr></thead><tbody>${rows.map((row) => specRow(row, marksOf(row), view))}</tbody></table>`;
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Results by spec and node">${table}</div>`;
}

/** Shows one passed test of each conversation. A failed one is shown with its failure. */
function passedConversations(view: RunView): readonly Markup[] {
  return casesBySpec(view).flatMap(({ spec, cases }) => {
    const first = cases.find(({ result }) => result.status === 'pass');
    const conversation = first && hasSeveralTurns(first, view) ? conversationOf(first, view) : undefined;
    if (first === undefined || conversation === undefined) return [];
    const summary = html`<summary><span class="pass">${MARKS.pass}</span> <strong>${spec.name}</strong> ${targetText(first.test)}</summary>`;
    return html`<details>${summary}<dl>${conversationField(conversation)}</dl></details>`;
  });
}

function failureSection(failure: SpecFailure, view: RunView, isOpen: boolean): Markup {
  const { position, targets, frame, fields, command } = failureDetails(failure, view);
  const { status } = failure.first.result;
  const source = frame === undefined ? EMPTY_MARKUP : html`<pre class="frame" tabindex="0">${frame}</pre>`;
  const repeat = command === undefined ? EMPTY_MARKUP : html`<dt>repeat</dt><dd><pre>${command}</pre></dd>`;
  const summary = html`<summary><span class="${status}">${MARKS[status]}</span> <strong>${failure.spec.name}</strong> ${targets}</summary>`;
  const conversation = conversationOf(failure.first, view);
  // The conversation shows the first test's reply, so the field is needed only if the tests got different ones.
  const showsEveryReply = conversation !== undefined && uniq(failure.cases.map(({ result }) => result.data['reply'])).length === 1;
  const fieldRows = fields
    .filter(([label]) => label !== 'reply' || !showsEveryReply)
    .map(([label, text]) => html`<dt>${label}</dt><dd>${withPlainReplies(text, view)}</dd>`);
  const turns = conversation === undefined ? EMPTY_MARKUP : conversationField(conversation);
  return html`<details ${isOpen ? 'open' : ''}>${summary}<dl><dt>source</dt><dd><code>${position}</code>${source}</dd>${fieldRows}${turns}${repeat}</dl></details>`;
}

export function specsSection(view: RunView, document: Document, all: boolean): Markup {
  const { specs, verdict } = document;
  if (specs === undefined) return EMPTY_MARKUP;
  const { rows, hiddenRowsNote } = specRows(specs, all ? specs.length : MAX_ROWS);
  const failures = specFailures(view, all);
  const shown = all ? failures : failures.slice(0, MAX_FAILURES);
  const note = (text: string): Markup => (text === '' ? EMPTY_MARKUP : html`<p>${text}</p>`);
  // The report's headline usually counts the specs that lacked a permission. A failed run has no headline, so they are counted here.
  const skippedText = verdict === 'fail' ? lackingPermissionText(specs) : '';
  const hiddenFailureCount = failures.length - shown.length;
  const hiddenFailuresText = hiddenFailureCount === 0 ? '' : `… and ${plural(hiddenFailureCount, 'more spec failure')}`;
  return html`<h2>Specs: ${statusCounts(specs)}</h2>${note(skippedText)}${specGrid(view, rows, suspectColumnsOf(view, document))}${note(hiddenRowsNote)}
${shown.map((failure, index) => failureSection(failure, view, index < MAX_OPEN_FAILURES))}
${note(hiddenFailuresText)}${passedConversations(view).slice(0, all ? undefined : MAX_FAILURES)}`;
}
