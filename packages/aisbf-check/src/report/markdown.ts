import type { RunView } from '../judge/run-view.js';
import { changeLines } from '../model/change-lines.js';
import type { Finding } from '../model/finding.js';
import { plural } from '../model/plural.js';
import { spentBy } from '../record/spent.js';
import { renderComparisonMarkdown } from './comparison/comparison-markdown.js';
import { convergenceOf, convergenceTable } from './convergence.js';
import { differencesMarkdown } from './differences/difference-markdown.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { groupSimilarCases } from './failing-cases.js';
import {
  acceptAdviceOf,
  acceptTextOf,
  evidenceLines,
  explainedSpecLines,
  likelyCauseLines,
  reproduceCommand,
  waivedText,
} from './finding-text.js';
import { causesFirst } from './folded-findings.js';
import { gridOf } from './grid-data.js';
import { headlineOf } from './headline.js';
import { markdownCode, markdownRow, markdownText } from './markdown-text.js';
import { proxyText } from './proxy-text.js';
import { releaseText } from './release-text.js';
import { repeatCommand } from './repeat.js';
import type { Reporter } from './reporter.js';
import { singleNodeText } from './single-node.js';
import { readableCaseId } from './specs/readable-id.js';
import { isSpecCase } from './specs/spec-cases.js';
import { renderSpecsMarkdown } from './specs/spec-markdown.js';
import { truncationWarningOf } from './truncation.js';
import { formatOtherSuspects, LEGEND, layerText, MARKS, SYMPTOM_WORDS } from './words.js';

const MAX_GROUPS = 12;

function collapsible(summary: string, blocks: readonly string[]): string {
  const shown = blocks.filter((block) => block !== '');
  return shown.length === 0 ? '' : [`<details><summary>${summary}</summary>`, ...shown, '</details>'].join('\n\n');
}

function renderFinding(finding: Finding, document: Document): string {
  const { severity, title, symptom, waived, firstCheck, next, id } = finding;
  const reproduce = reproduceCommand(finding, document);
  const fields: readonly (readonly [label: string, text: string])[] = [
    ['evidence', evidenceLines(finding).map(markdownText).join('<br>')],
    ['specs', explainedSpecLines(finding).map(markdownText).join('<br>')],
    ['changed', changeLines(finding.changes, finding.changesCommand).map(markdownText).join('<br>')],
    ['symptom', symptom === null ? '' : SYMPTOM_WORDS[symptom]],
    ['layer', layerText(finding)],
    ['alternative', markdownText(formatOtherSuspects(finding))],
    ['likely', likelyCauseLines(finding).map(markdownText).join('<br>')],
    ['first check', markdownText(firstCheck)],
    ['explain', `\`aisbf-check explain ${id}\``],
    ['reproduce', reproduce === undefined ? '' : `\`${reproduce}\``],
    ['waived', waived === null ? '' : markdownText(waivedText(waived))],
  ];
  const rows = fields.filter(([, text]) => text !== '').map(([label, text]) => markdownRow([label, text]));
  return [
    `### ${(waived === null ? severity : 'waived').toUpperCase()}: ${markdownText(title)}`,
    ...differencesMarkdown(differencesFor(document, finding)),
    [markdownRow(['', '']), markdownRow(['---', '---']), ...rows].join('\n'),
    ...(next === '' ? [] : ['Next:', markdownCode(next, 'sh')]),
    ...(acceptTextOf(finding) === '' ? [] : [acceptAdviceOf(finding), markdownCode(acceptTextOf(finding), 'yaml')]),
  ].join('\n\n');
}

function headlineText(view: RunView, document: Document): string {
  const truncation = truncationWarningOf(view);
  if (truncation !== undefined) return `**${markdownText(truncation)}**`;
  const headline = headlineOf(document);
  return headline === undefined ? '' : markdownText(headline.text);
}

const VERDICT_LABELS: Readonly<Record<Document['verdict'], string>> = {
  pass: 'passed',
  warn: 'warnings only',
  fail: 'failed',
  unknown: 'inconclusive',
};

function renderGrid(view: RunView, document: Document): string {
  const { columns, rows } = gridOf(view, document);
  if (rows.length === 0) return '';
  const lines = rows.map(({ check, marks }) => markdownRow([check, ...marks.map((mark) => mark?.text ?? '')]));
  return [
    markdownRow(['check', ...columns.map(markdownText)]),
    markdownRow(['---', ...columns.map(() => '---')]),
    ...lines,
    '',
    LEGEND,
  ].join('\n');
}

function renderConvergence(view: RunView): string {
  const tables = convergenceOf(view).map(convergenceTable);
  return tables
    .map(({ title, columns, rows }) =>
      [
        markdownText(title),
        '',
        markdownRow(['change', ...columns.map(markdownText)]),
        markdownRow(['---', ...columns.map(() => '---')]),
        ...rows.map((row) => markdownRow(row.map(markdownText))),
      ].join('\n'),
    )
    .join('\n\n');
}

/** Only checks that neither passed nor failed have a `reason`. */
function renderUntestedChecks({ checks }: Document): string {
  return checks
    .flatMap(({ id, verdict, reason }) => (reason === null ? [] : [`- ${id} (${verdict.replace('-', ' ')}): ${markdownText(reason)}`]))
    .join('\n');
}

function renderFailedCases(view: RunView): string {
  // Specs have a section of their own.
  const cases = view.cases.filter((judged) => !isSpecCase(judged));
  const failed = cases.filter(({ result }) => result.status === 'fail');
  const unknown = cases.filter(({ result }) => result.status === 'unknown');
  const groups = groupSimilarCases([...failed, ...unknown], /* all */ false);
  if (groups.length === 0) return '';
  const groupTexts = groups.slice(0, MAX_GROUPS).map(({ first, members }) => {
    const more = members.length === 1 ? '' : ` and ${members.length - 1} more like it`;
    const command = repeatCommand(first, view);
    const head = `${MARKS[first.result.status]} ${markdownText(readableCaseId(first.id))}${more}: ${markdownText(first.result.reason)}`;
    return command === undefined ? head : `${head}\n\n${markdownCode(command, 'sh')}`;
  });
  const hiddenCaseCount = groups.slice(MAX_GROUPS).reduce((sum, { members }) => sum + members.length, 0);
  const overflowNote = hiddenCaseCount === 0 ? [] : [`… and ${plural(hiddenCaseCount, 'more test')}`];
  const counts = `${plural(failed.length, 'test')} failed${unknown.length === 0 ? '' : `, ${unknown.length} inconclusive`}`;
  return collapsible(counts, [...groupTexts, ...overflowNote]);
}

function footer(view: RunView, { exitCode, record }: Document): string {
  const { ended, started } = view.record;
  const spent = spentBy(view.record);
  const time = ended === undefined ? 'the run did not end' : `${(ended.durationMs / 1000).toFixed(1)} s`;
  const parts = [
    plural(started.cluster.nodes.length, 'node'),
    releaseText(view),
    plural(spent.requests, 'request'),
    plural(spent.completions, 'chat'),
    time,
    ...(ended?.interrupted === undefined ? [] : [`interrupted: ${ended.interrupted}`]),
    `exit code ${exitCode}`,
    ...(record === null ? [] : [`record ${record}`]),
  ];
  return markdownText(parts.join(' · '));
}

export function renderMarkdown(view: RunView, document: Document): string {
  const notes = [...(document.remarks ?? []).map((remark) => `Remark: ${remark}`), ...(view.record.ended?.problems ?? [])];
  const blocks = [
    `## aisbf-check ${markdownText(document.cluster)}: ${VERDICT_LABELS[document.verdict]}`,
    markdownText(singleNodeText(view)),
    headlineText(view, document),
    ...differencesMarkdown(differencesFor(document)),
    document.proxy === undefined ? '' : `Proxy: ${markdownText(proxyText(document.proxy))}`,
    ...causesFirst(document.findings).map((finding) => renderFinding(finding, document)),
    renderComparisonMarkdown(view, document),
    renderSpecsMarkdown(view, document),
    collapsible('Results by check and node', [renderGrid(view, document), renderConvergence(view)]),
    collapsible('Not tested, and why', [renderUntestedChecks(document)]),
    renderFailedCases(view),
    notes.map((note) => `- ${markdownText(note)}`).join('\n'),
    footer(view, document),
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

export const markdownReporter = {
  id: 'markdown',
  title: 'Markdown report',
  writesTo: { file: 'reports/summary.md' },
  signature: /^## aisbf-check .+: /,
  render: ({ view, document }) => renderMarkdown(view, document),
} satisfies Reporter;
