import { stripVTControlCharacters } from 'node:util';
import type { RunView } from '../judge/run-view.js';
import { type Addition, additionsOf } from './additions.js';
import { additionLines, stepAfterPass } from './additions-text.js';
import { renderComparison } from './comparison/comparison-terminal.js';
import type { Document } from './document.js';
import { renderFailingCases, renderFailureSummary } from './failing-cases.js';
import { findingHeadline, renderFinding, reproduceCommand } from './finding-text.js';
import { renderFoldedGrid, renderGrid } from './grid.js';
import { headlineOf } from './headline.js';
import type { Reporter } from './reporter.js';
import { singleNodeOf } from './single-node.js';
import { renderSpecFailures, renderSpecList } from './specs/spec-terminal.js';
import { type Style, styleOf } from './style.js';
import {
  renderConvergence,
  renderDrained,
  renderFlaky,
  renderFooter,
  renderOpenChecks,
  renderProblems,
  renderProxy,
  renderRemarks,
  renderSkipped,
  renderSpread,
} from './terminal-notes.js';
import { terminalText } from './terminal-text.js';
import { truncationOf } from './truncation.js';
import { LEGEND } from './words.js';
import { wrap } from './wrap.js';

export interface TerminalOptions {
  readonly color: boolean;
  /** Columns of the terminal; kept between 60 and 120. Default 100. */
  readonly width?: number | undefined;
  /** Every check, and every failed test with its command. Default: what fits on a screen. */
  readonly all?: boolean | undefined;
}

interface Report {
  readonly view: RunView;
  readonly document: Document;
  readonly additions: readonly Addition[];
  readonly style: Style;
  readonly width: number;
}

/** How much of each part is shown. */
interface Detail {
  /** Findings in full, and findings with more than their title. */
  readonly full: number;
  readonly brief: number;
  readonly gridRows: number;
  readonly examples: number;
  readonly additions: number;
}

const ALL = Number.POSITIVE_INFINITY;
const MAX_DETAIL: Detail = { full: ALL, brief: ALL, gridRows: 12, examples: 2, additions: 6 };

/** What gives way, in this order, until the report fits on a screen. The title of a finding never does. */
const CUTS: readonly Partial<Detail>[] = [
  { examples: 0 },
  { additions: 1 },
  { gridRows: 5 },
  { full: 1 },
  { gridRows: 1 },
  { full: 0 },
  { brief: 2 },
  { brief: 1 },
];

/** A screen of 40, less the two lines of progress above the report. */
const MAX_ROWS = 38;

const PAINT = { PASS: 'green', WARN: 'yellow', INCONCLUSIVE: 'yellow', PART: 'yellow', INCOMPLETE: 'yellow', TRUNCATED: 'yellow' } as const;

const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n');
const blocks = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

/** The result and the findings. Of a record that was cut off nothing else is as important. */
function renderResult({ view, document, style, width }: Report, { full, brief }: Detail): string {
  const truncation = truncationOf(view);
  const headline = truncation === undefined ? headlineOf(document, true) : ({ word: 'TRUNCATED', text: truncation } as const);
  const single = singleNodeOf(view);
  const label = single === undefined || truncation !== undefined ? '' : `[${single.label}] `;
  const findings = document.findings
    .toSorted((a, b) => Number(a.waived !== null) - Number(b.waived !== null))
    .map((finding, at) => (at === 0 && headline === undefined ? { ...finding, title: `${label}${finding.title}` } : finding));
  const reproducible = findings.find((finding) => reproduceCommand(finding, document.record) !== undefined);
  return blocks(
    headline === undefined
      ? ''
      : `${style[PAINT[headline.word]](style.bold(headline.word))}  ${wrap(`${label}${headline.text}`, width, headline.word.length + 2)}`,
    renderProxy(document, style, width),
    ...findings
      .slice(0, brief)
      .map((one, at) => renderFinding(one, { style, width, record: one === reproducible ? document.record : null, brief: at >= full })),
    lines(...findings.slice(brief).map((finding) => findingHeadline(finding, style, width))),
  );
}

const renderNotes = ({ view, document, style, width }: Report): string =>
  lines(
    renderSpread(document, style, width),
    renderFlaky(view, style, width),
    renderRemarks(document, style, width),
    renderDrained(view),
    renderProblems(view, style, width),
  );

function renderEnd({ view, document, additions, style, width }: Report): string {
  const single = singleNodeOf(view);
  const hasPassed = document.verdict === 'pass' && document.shard === undefined && document.truncated === undefined;
  return lines(
    single === undefined ? '' : `${style.yellow('note')}  ${wrap(single.advice, width, 6)}`,
    hasPassed ? `${style.bold('next')}  ${stepAfterPass(view, additions)}` : '',
    style.dim(renderFooter(view, document)),
  );
}

/** A terminal shows the end of a long report, so the titles of the findings are repeated there. */
const renderReminder = ({ document, style, width }: Report): string =>
  lines(...document.findings.filter(({ waived }) => waived === null).map((finding) => findingHeadline(finding, style, width)));

const renderSpecs = (report: Report, all: boolean): string =>
  blocks(renderSpecFailures(report.view, report, all), renderSpecList(report.document, report, all));

function renderScreen(report: Report, detail: Detail, specs = ''): string {
  const { view, document, additions, style, width } = report;
  const results = lines(renderFoldedGrid(view, style, width, detail.gridRows), renderFailureSummary(view, detail.examples, report));
  return blocks(
    (document.findings.length === 0 && specs === '' ? lines : blocks)(renderResult(report, detail), specs, results),
    rowsOf(specs, width) > MAX_ROWS / 2 ? renderReminder(report) : '',
    lines(
      renderSkipped(view, document, style, width),
      renderNotes(report),
      ...additionLines(additions, detail.additions, width),
      renderEnd(report),
    ),
  );
}

/** Rows on the screen: the terminal breaks a long command. */
const rowsOf = (text: string, width: number): number =>
  stripVTControlCharacters(text)
    .split('\n')
    .reduce((rows, line) => rows + Math.max(1, Math.ceil(line.length / width)), 0);

/** Specs and a comparison do not count against the screen: whoever runs them wants to see them. */
function renderFitting(report: Report, detail = MAX_DETAIL, [cut, ...later] = CUTS): string {
  const text = renderScreen(report, detail);
  if (cut !== undefined && rowsOf(text, report.width) > MAX_ROWS) return renderFitting(report, { ...detail, ...cut }, later);
  const unlimited = blocks(renderComparison(report), report.document.specs === undefined ? '' : renderSpecs(report, false));
  return unlimited === '' ? text : renderScreen(report, detail, unlimited);
}

function renderAll(report: Report): string {
  const { view, document, additions, style, width } = report;
  const failing = renderFailingCases(view, report);
  const specs = renderSpecs(report, true);
  return blocks(
    renderResult(report, MAX_DETAIL),
    renderComparison(report),
    specs,
    lines(renderGrid(view, style, width), style.dim(`  ${LEGEND}`)),
    lines(...additionLines(additions, ALL, width)),
    lines(renderOpenChecks(document, style, width), renderNotes(report)),
    renderConvergence(view, style),
    failing,
    failing === '' && specs === '' ? '' : renderReminder(report),
    renderEnd(report),
  );
}

/** The report for a person: the result or the cause first, then the grid, then what would test more. Ends with a newline. */
export function renderTerminal(view: RunView, document: Document, options: TerminalOptions): string {
  const width = Math.min(120, Math.max(60, options.width ?? 100));
  const report = { view, document, additions: additionsOf(view), style: styleOf(options.color), width };
  return terminalText(`${options.all === true ? renderAll(report) : renderFitting(report)}\n`);
}

/** The report for a person. */
export const textReporter = {
  id: 'text',
  title: 'report',
  writesTo: 'stdout',
  render: ({ view, document }, context) => renderTerminal(view, document, context),
} satisfies Reporter;
