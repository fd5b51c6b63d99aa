import { html, raw } from 'hono/html';
import type { RunView } from '../../judge/run-view.js';
import { spentBy } from '../../record/spent.js';
import type { Assessment } from '../assessment.js';
import type { Document } from '../document.js';
import { durationText } from '../duration-text.js';
import { groupsOf } from '../failing-cases.js';
import { gridOf } from '../grid-data.js';
import { headlineOf } from '../headline.js';
import { repeatCommand } from '../repeat.js';
import type { Reporter } from '../reporter.js';
import { singleNodeText } from '../single-node.js';
import { isSpecCase } from '../specs/spec-cases.js';
import { truncationOf } from '../truncation.js';
import { LEGEND, MARKS, plural } from '../words.js';
import { worstFirst } from '../worst-first.js';
import { comparisonSection } from './comparison.js';
import { differencesOf } from './differences.js';
import { escapeControls } from './escape-controls.js';
import { findingSection } from './findings.js';
import type { Markup } from './markup.js';
import { NOTHING } from './markup.js';
import { specsSection } from './specs.js';
import { STYLE } from './style.js';
import { timelinePicture } from './timeline.js';

/** Checks by nodes. */
function gridTable(view: RunView): Markup {
  const { columns, rows } = gridOf(view);
  const head = columns.map((column) => html`<th scope="col"><span>${column}</span></th>`);
  const sorted = worstFirst(rows, ({ marks }) => marks.flatMap((mark) => mark?.status ?? []));
  const body = sorted.map(({ check, marks }) => {
    const fields = marks.map((mark) => html`<td class="${mark?.status ?? ''}">${mark?.text ?? ''}</td>`);
    return html`<tr><th scope="row">${check}</th>${fields}</tr>`;
  });
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Results by check and node"><table class="grid"><thead><tr><th scope="col">check</th>${head}</tr></thead><tbody>${body}</tbody></table></div><p class="dim">${LEGEND}</p>`;
}

/** Failed and unknown test cases, alike ones together, each group with the command that repeats its first. */
function failedTestCases(view: RunView, all: boolean): Markup {
  const cases = view.cells.filter((testCase) => !isSpecCase(testCase));
  const troubled = (['fail', 'unknown'] as const).flatMap((status) => cases.filter(({ verdict }) => verdict.status === status));
  if (troubled.length === 0) return NOTHING;
  const groups = groupsOf(troubled, all).map(({ first, cells }) => {
    const { status, reason } = first.verdict;
    const command = repeatCommand(first, view);
    const more = cells.length === 1 ? NOTHING : html`<p class="dim">${cells.map(({ id }) => id).join(', ')}</p>`;
    return html`<details><summary><span class="${status}">${MARKS[status]} ${status}</span> <code>${first.id}</code>${cells.length === 1 ? '' : ` and ${cells.length - 1} more like it`}: ${reason}</summary>${command === undefined ? NOTHING : html`<pre>${command}</pre>`}${more}</details>`;
  });
  return html`<h2>${plural(troubled.length, 'test case')} failed or inconclusive</h2>${groups}`;
}

const RESULT: Readonly<Record<Document['verdict'], readonly [string, string]>> = {
  pass: ['passed', 'pass'],
  warn: ['warnings only', 'warning'],
  fail: ['failed', 'fail'],
  unknown: ['inconclusive', 'unknown'],
};

function summary({ view, document }: Assessment): Markup {
  const [word, kind] = RESULT[document.verdict];
  const { started, decided, ended } = view.record;
  const spent = spentBy(view.record);
  const text = `${singleNodeText(view)} ${truncationOf(view) ?? headlineOf(document)?.text ?? ''}`.trim();
  const facts = [
    started.at,
    plural(started.cluster.nodes.length, 'node'),
    `release ${decided?.release ?? 'unknown'}`,
    plural(spent.requests, 'request'),
    plural(spent.completions, 'completion'),
    ...(ended === undefined ? [] : [durationText(ended.durationMs)]),
    `exit code ${document.exitCode}`,
  ];
  return html`<header><h1>${document.cluster}: <span class="${kind}">${word}</span></h1>${text === '' ? NOTHING : html`<p>${text}</p>`}<p class="dim">${facts.join(' · ')}</p></header>`;
}

/** The whole report as one page that needs nothing beside it. */
async function renderPage(assessment: Assessment, all: boolean, sections: readonly string[]): Promise<string> {
  const { view, document } = assessment;
  const live = document.findings.filter(({ waived }) => waived === null);
  const waived = document.findings.filter((finding) => finding.waived !== null);
  const page = await html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>${document.cluster}: ${RESULT[document.verdict][0]}</title><style>${raw(STYLE)}</style></head>
<body>${summary(assessment)}
<main>${[...live, ...waived].map((finding) => findingSection(finding, document.record))}
${(document.remarks ?? []).map((remark) => html`<p>Remark: ${remark}</p>`)}${sections.map((section) => raw(section))}${comparisonSection(view, document)}${specsSection(view, document, all)}
<h2>Checks</h2>${gridTable(view)}
${differencesOf(view)}
${failedTestCases(view, all)}
${timelinePicture(view)}</main></body></html>
`;
  return escapeControls(page.toString());
}

/** The report as a page for a browser. */
export const htmlReporter = {
  id: 'html',
  title: 'HTML report',
  writesTo: { file: 'reports/report.html' },
  render: ({ view, document, causes }, { all, sections = [] }) => renderPage({ view, document, causes }, all, sections),
} satisfies Reporter;
