import { stripVTControlCharacters } from 'node:util';
import type { RunView } from '../judge/run-view.js';
import { type Addition, suggestedAdditionsOf } from './additions.js';
import { additionLines, stepAfterPass } from './additions-text.js';
import { renderComparison } from './comparison/comparison-terminal.js';
import type { Document } from './document.js';
import { renderFailingCases, renderFailureSummary } from './failing-cases.js';
import { findingHeadline, renderFinding, reproduceCommand } from './finding-text.js';
import { renderFoldedGrid, renderGrid } from './grid.js';
import { headlineOf } from './headline.js';
import type { Reporter } from './reporter.js';
import { singleNodeWarningOf } from './single-node.js';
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
import { truncationWarningOf } from './truncation.js';
import { LEGEND } from './words.js';
import { wrap } from './wrap.js';

// Assembles the default text report from its sections. By default it drops detail until the report fits on one screen.

const MIN_WIDTH = 60;
const DEFAULT_WIDTH = 100;
const MAX_WIDTH = 120;

export interface TerminalOptions {
  readonly color: boolean;
  /** The width of the terminal in columns, clamped to the range 60 to 120. The default is 100. */
  readonly width?: number | undefined;
  /** Shows every check, and every failed test with its command. By default the report is shortened to fit on one screen. */
  readonly all?: boolean | undefined;
}

/** Everything that the sections are rendered from. */
interface Report {
  readonly view: RunView;
  /** The JSON report. */
  readonly document: Document;
  /** The settings and permissions that the user could add, so that the run tests more. */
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
  /** The number of rows in the grid, which is the table of checks by node. */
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

/** Joins the non-empty parts with line breaks. */
const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n');
/** Joins the non-empty parts with blank lines. */
const blocks = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

function renderHeadline(word: keyof typeof HEADLINE_COLORS, text: string, { style, width }: Report): string {
  const paint = style[HEADLINE_COLORS[word]];
  return `${paint(style.bold(word))}  ${wrap(text, width, `${word}  `.length)}`;
}

/** Renders the headline and the findings. If the record is truncated, the headline says that instead of the result. */
function renderResult(report: Report, { full, brief }: Detail): string {
  const { view, document, style, width } = report;
  const truncation = truncationWarningOf(view);
  const omitsAdvice = true;
  const headline = truncation === undefined ? headlineOf(document, omitsAdvice) : ({ word: 'TRUNCATED', text: truncation } as const);
  // If the run tested only one node, the first line gets a label that says so. A failed run has no headline, so it begins with a finding.
  const singleNode = singleNodeWarningOf(view);
  const label = singleNode === undefined || truncation !== undefined ? '' : `[${singleNode.label}] `;
  const waivedLast = document.findings.toSorted((a, b) => Number(a.waived !== null) - Number(b.waived !== null));
  const findings = waivedLast.map((finding, index) => {
    const isFirstLine = index === 0 && headline === undefined;
    return isFirstLine ? { ...finding, title: `${label}${finding.title}` } : finding;
  });
  // All findings have the same `reproduce` command, so it is shown only once.
  const reproducible = findings.find((finding) => reproduceCommand(finding, document.record) !== undefined);
  return blocks(
    headline === undefined ? '' : renderHeadline(headline.word, `${label}${headline.text}`, report),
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
  const singleNode = singleNodeWarningOf(view);
  const isCompleteRun = document.shard === undefined && document.truncated === undefined;
  const hasPassed = document.verdict === 'pass' && isCompleteRun;
  return lines(
    singleNode === undefined ? '' : `${style.yellow('note')}  ${wrap(singleNode.advice, width, 'note  '.length)}`,
    hasPassed ? `${style.bold('next')}  ${stepAfterPass(view, additions)}` : '',
    style.dim(renderFooter(view, document)),
  );
}

/** A terminal shows the end of a long report, so the titles of the findings are repeated there. */
const renderReminder = ({ document, style, width }: Report): string =>
  lines(...document.findings.filter(({ waived }) => waived === null).map((finding) => findingHeadline(finding, style, width)));

/** Renders the results of the specs, which are the tests that the user wrote in YAML. */
const renderSpecs = (report: Report, { showAll }: { readonly showAll: boolean }): string =>
  blocks(renderSpecFailures(report.view, report, showAll), renderSpecList(report.document, report, showAll));

/** Renders the short report at one level of detail. `extraSections` is inserted below the findings. */
function renderScreen(report: Report, detail: Detail, extraSections = ''): string {
  const { view, document, additions, style, width } = report;
  const results = lines(renderFoldedGrid(view, style, width, detail.gridRows), renderFailureSummary(view, detail.examples, report));
  const joinSections = document.findings.length === 0 && extraSections === '' ? lines : blocks;
  const needsReminder = countScreenRows(extraSections, width) > MAX_ROWS / 2;
  return blocks(
    joinSections(renderResult(report, detail), extraSections, results),
    needsReminder ? renderReminder(report) : '',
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
  const extraSections = blocks(
    renderComparison(report),
    report.document.specs === undefined ? '' : renderSpecs(report, { showAll: false }),
  );
  return extraSections === '' ? text : renderScreen(report, detail, extraSections);
}

function renderAll(report: Report): string {
  const { view, document, additions, style, width } = report;
  const failing = renderFailingCases(view, report);
  const specs = renderSpecs(report, { showAll: true });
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
  const width = Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, options.width ?? DEFAULT_WIDTH));
  const report = { view, document, additions: suggestedAdditionsOf(view), style: styleOf(options.color), width };
  return terminalText(`${options.all === true ? renderAll(report) : renderFitting(report)}\n`);
}

export const textReporter = {
  id: 'text',
  title: 'report',
  writesTo: 'stdout',
  render: ({ view, document }, context) => renderTerminal(view, document, context),
} satisfies Reporter;
