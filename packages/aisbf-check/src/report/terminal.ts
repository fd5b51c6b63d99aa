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
  renderChecksWithoutResult,
  renderConvergence,
  renderDrained,
  renderFlaky,
  renderFooter,
  renderIdentityGap,
  renderProblems,
  renderProxy,
  renderRemarks,
  renderSkipped,
} from './terminal-notes.js';
import { terminalText } from './terminal-text.js';
import { truncationOf } from './truncation.js';
import { LEGEND } from './words.js';
import { wrap } from './wrap.js';

export interface TerminalOptions {
  readonly color: boolean;
  /** The width of the terminal in columns, clamped to the range 60 to 120. The default is 100. */
  readonly width?: number | undefined;
  /** Shows every check, and every failed test with its command. By default the report is shortened to fit on one screen. */
  readonly all?: boolean | undefined;
}

interface Report {
  readonly view: RunView;
  readonly document: Document;
  readonly additions: readonly Addition[];
  readonly style: Style;
  readonly width: number;
}

/** How much of each section is shown. */
interface Detail {
  /** The number of findings that are shown in full. */
  readonly full: number;
  /** The number of findings that are shown with more than their title. */
  readonly brief: number;
  readonly gridRows: number;
  /** The number of failed tests that are shown as examples. */
  readonly examples: number;
  /** The number of lines that suggest settings with which the run would test more. */
  readonly additions: number;
}

const UNLIMITED = Number.POSITIVE_INFINITY;
const MAX_DETAIL: Detail = { full: UNLIMITED, brief: UNLIMITED, gridRows: 12, examples: 2, additions: 6 };

/** These reductions are applied in order until the report fits on a screen. The titles of findings are always shown. */
const REDUCTIONS: readonly Partial<Detail>[] = [
  { examples: 0 },
  { additions: 1 },
  { gridRows: 5 },
  { full: 1 },
  { gridRows: 1 },
  { full: 0 },
  { brief: 2 },
  { brief: 1 },
];

/** A screen has 40 rows, of which the progress lines above the report take 2. */
const MAX_ROWS = 38;

const HEADLINE_COLORS = {
  PASS: 'green',
  WARN: 'yellow',
  INCONCLUSIVE: 'yellow',
  PART: 'yellow',
  INCOMPLETE: 'yellow',
  TRUNCATED: 'yellow',
} as const;

const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n');
const blocks = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

/** Renders the headline and the findings. If the record is truncated, the headline says that instead of the result. */
function renderResult({ view, document, style, width }: Report, { full, brief }: Detail): string {
  const truncation = truncationOf(view);
  const headline = truncation === undefined ? headlineOf(document, true) : ({ word: 'TRUNCATED', text: truncation } as const);
  const singleNode = singleNodeOf(view);
  const label = singleNode === undefined || truncation !== undefined ? '' : `[${singleNode.label}] `;
  const findings = document.findings
    .toSorted((a, b) => Number(a.waived !== null) - Number(b.waived !== null))
    .map((finding, index) => (index === 0 && headline === undefined ? { ...finding, title: `${label}${finding.title}` } : finding));
  // All findings have the same `reproduce` command, so it is shown only once.
  const reproducible = findings.find((finding) => reproduceCommand(finding, document.record) !== undefined);
  return blocks(
    headline === undefined
      ? ''
      : `${style[HEADLINE_COLORS[headline.word]](style.bold(headline.word))}  ${wrap(`${label}${headline.text}`, width, headline.word.length + 2)}`,
    renderProxy(document, style, width),
    ...findings
      .slice(0, brief)
      .map((finding, index) =>
        renderFinding(finding, { style, width, record: finding === reproducible ? document.record : null, brief: index >= full }),
      ),
    lines(...findings.slice(brief).map((finding) => findingHeadline(finding, style, width))),
  );
}

const renderNotes = ({ view, document, style, width }: Report): string =>
  lines(
    renderIdentityGap(document, style, width),
    renderFlaky(view, style, width),
    renderRemarks(document, style, width),
    renderDrained(view),
    renderProblems(view, style, width),
  );

function renderEnd({ view, document, additions, style, width }: Report): string {
  const singleNode = singleNodeOf(view);
  const hasPassed = document.verdict === 'pass' && document.shard === undefined && document.truncated === undefined;
  return lines(
    singleNode === undefined ? '' : `${style.yellow('note')}  ${wrap(singleNode.advice, width, 6)}`,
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
  const joinSections = document.findings.length === 0 && specs === '' ? lines : blocks;
  return blocks(
    joinSections(renderResult(report, detail), specs, results),
    countScreenRows(specs, width) > MAX_ROWS / 2 ? renderReminder(report) : '',
    lines(
      renderSkipped(view, document, style, width),
      renderNotes(report),
      ...additionLines(additions, detail.additions, width),
      renderEnd(report),
    ),
  );
}

/** Counts the screen rows that a text takes, including those that the terminal adds when it wraps a long command. */
const countScreenRows = (text: string, width: number): number =>
  stripVTControlCharacters(text)
    .split('\n')
    .reduce((rows, line) => rows + Math.max(1, Math.ceil(line.length / width)), 0);

/** Renders the report with less and less detail until it fits on a screen. Specs and a comparison are added afterwards, and do not count towards that limit. */
function renderFitting(report: Report, detail = MAX_DETAIL, [reduction, ...laterReductions] = REDUCTIONS): string {
  const text = renderScreen(report, detail);
  if (reduction !== undefined && countScreenRows(text, report.width) > MAX_ROWS)
    return renderFitting(report, { ...detail, ...reduction }, laterReductions);
  const extraSections = blocks(renderComparison(report), report.document.specs === undefined ? '' : renderSpecs(report, false));
  return extraSections === '' ? text : renderScreen(report, detail, extraSections);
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
    lines(...additionLines(additions, UNLIMITED, width)),
    lines(renderChecksWithoutResult(document, style, width), renderNotes(report)),
    renderConvergence(view, style),
    failing,
    failing === '' && specs === '' ? '' : renderReminder(report),
    renderEnd(report),
  );
}

/** Renders the default text report: the result and the findings, the table of checks by node, and suggestions to test more. The text ends with a newline. */
export function renderTerminal(view: RunView, document: Document, options: TerminalOptions): string {
  const width = Math.min(120, Math.max(60, options.width ?? 100));
  const report = { view, document, additions: additionsOf(view), style: styleOf(options.color), width };
  return terminalText(`${options.all === true ? renderAll(report) : renderFitting(report)}\n`);
}

export const textReporter = {
  id: 'text',
  title: 'report',
  writesTo: 'stdout',
  render: ({ view, document }, context) => renderTerminal(view, document, context),
} satisfies Reporter;
