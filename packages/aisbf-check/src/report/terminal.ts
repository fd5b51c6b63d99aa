import { stripVTControlCharacters } from 'node:util';
import { cooldownWarningOf } from '../diagnose/phrases/safe-commands.js';
import type { RunView } from '../judge/run-view.js';
import { type Addition, suggestedAdditionsOf } from './additions.js';
import { additionLines, stepAfterPass } from './additions-text.js';
import { renderComparison } from './comparison/comparison-terminal.js';
import { differenceLines } from './differences/difference-terminal.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { renderFailingCases, renderFailureSummary } from './failing-cases.js';
import { findingHeadline, renderFinding, reproduceCommand, standaloneTitle } from './finding-text.js';
import { renderFoldedGrid, renderGrid } from './grid.js';
import { headlineOf } from './headline.js';
import type { Reporter } from './reporter.js';
import { singleNodeWarningOf } from './single-node.js';
import { isSpecCase } from './specs/spec-cases.js';
import { renderSpecFailures, renderSpecList, withoutShownFailures } from './specs/spec-terminal.js';
import { type Style, styleOf } from './style.js';
import {
  renderChecksWithoutResult,
  renderConvergence,
  renderDrained,
  renderFlaky,
  renderFooter,
  renderIdentityGap,
  renderLeftOut,
  renderProblems,
  renderProxy,
  renderRemarks,
  renderSkipped,
} from './terminal-notes.js';
import { terminalText } from './terminal-text.js';
import { truncationWarningOf } from './truncation.js';
import { LEGEND } from './words.js';
import { wrap } from './wrap.js';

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

interface Report {
  readonly view: RunView;
  readonly document: Document;
  readonly additions: readonly Addition[];
  readonly style: Style;
  readonly width: number;
}

interface Detail {
  /** The first findings, up to this number, are shown in full. */
  readonly fullFindings: number;
  /** The first findings, up to this number, are shown at least in brief. Later findings show only their title and differences. */
  readonly briefFindings: number;
  readonly gridRows: number;
  readonly examples: number;
  readonly specRows: number;
}

const UNLIMITED = Number.POSITIVE_INFINITY;
const MAX_DETAIL: Detail = { fullFindings: UNLIMITED, briefFindings: UNLIMITED, gridRows: 12, examples: 2, specRows: 50 };

/** These reductions are applied in order until the report fits on a screen. The titles of findings are always shown. */
const REDUCTIONS: readonly Partial<Detail>[] = [
  { examples: 0 },
  { gridRows: 5 },
  { fullFindings: 1 },
  { gridRows: 1 },
  { fullFindings: 0 },
  { briefFindings: 2 },
  { briefFindings: 1 },
];

/** The first findings, up to this number, keep their differences even if the report then exceeds a screen. */
const FINDINGS_WITH_DIFFERENCES = 3;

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

const joinLines = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n');
const joinBlocks = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

function renderHeadline(word: keyof typeof HEADLINE_COLORS, text: string, { style, width }: Report): string {
  const paint = style[HEADLINE_COLORS[word]];
  return `${paint(style.bold(word))}  ${wrap(text, width, `${word}  `.length)}`;
}

function renderResult(report: Report, { fullFindings, briefFindings }: Detail): string {
  const { view, document, style, width } = report;
  const truncation = truncationWarningOf(view);
  const omitsAdvice = true;
  const headline = truncation === undefined ? headlineOf(document, omitsAdvice) : ({ word: 'TRUNCATED', text: truncation } as const);
  // A failed run has no headline, so it begins with a finding.
  const singleNode = singleNodeWarningOf(view);
  const label = singleNode === undefined || truncation !== undefined ? '' : `[${singleNode.label}] `;
  const waivedLast = document.findings.toSorted((a, b) => Number(a.waived !== null) - Number(b.waived !== null));
  const findings = waivedLast.map((finding, index) => {
    const isFirstLine = index === 0 && headline === undefined;
    return isFirstLine ? { ...finding, title: `${label}${finding.title}` } : finding;
  });
  // All findings have the same `reproduce` command, so it is shown only once.
  const reproducible = findings.find((finding) => reproduceCommand(finding, document.record) !== undefined);
  return joinBlocks(
    joinLines(
      headline === undefined ? '' : renderHeadline(headline.word, `${label}${headline.text}`, report),
      ...differenceLines(differencesFor(document), style, width),
    ),
    renderProxy(document, style, width),
    ...findings.slice(0, briefFindings).map((finding, index) => {
      const recordPath = finding === reproducible ? document.record : null;
      const options = { style, width, record: recordPath, brief: index >= fullFindings, differences: differencesFor(document, finding) };
      return renderFinding(withoutShownFailures(finding, view), options);
    }),
    joinLines(
      ...findings.slice(briefFindings).flatMap((finding, index) => {
        const differences = briefFindings + index < FINDINGS_WITH_DIFFERENCES ? differencesFor(document, finding) : [];
        return [
          findingHeadline({ ...finding, title: standaloneTitle(finding) }, style, width),
          ...differenceLines(differences, style, width),
        ];
      }),
    ),
  );
}

const renderNotes = ({ view, document, style, width }: Report): string =>
  joinLines(
    renderLeftOut(view, document, style, width),
    renderIdentityGap(document, style, width),
    renderFlaky(view, style, width),
    renderRemarks(document, style, width),
    renderDrained(view, width),
    renderProblems(view, style, width),
  );

function renderEnd({ view, document, additions, style, width }: Report): string {
  const singleNode = singleNodeWarningOf(view);
  const isCompleteRun = document.shard === undefined && document.truncated === undefined;
  const hasPassed = document.verdict === 'pass' && isCompleteRun;
  return joinLines(
    singleNode === undefined ? '' : `${style.yellow('note')}  ${wrap(singleNode.advice, width, 'note  '.length)}`,
    hasPassed && cooldownWarningOf(view) === undefined ? `${style.bold('next')}  ${stepAfterPass(view, additions)}` : '',
    style.dim(renderFooter(view, document, width)),
  );
}

/** Repeats the titles of the findings at the end of a long report, because its start scrolls out of view. */
const renderFindingTitles = ({ document, style, width }: Report): string =>
  joinLines(...document.findings.filter(({ waived }) => waived === null).map((finding) => findingHeadline(finding, style, width)));

const renderSpecs = (report: Report, specRows: number): string =>
  joinBlocks(renderSpecFailures(report.view, report, specRows === UNLIMITED), renderSpecList(report.document, report, specRows));

const hasFailedSpec = ({ cells }: RunView): boolean => cells.some((test) => isSpecCase(test) && test.verdict.status === 'fail');

function renderScreen(report: Report, detail: Detail, extraSections = '', repeatsTitles = false): string {
  const { view, document, style, width } = report;
  const results = joinLines(renderFoldedGrid(view, style, width, detail.gridRows), renderFailureSummary(view, detail.examples, report));
  const joinSections = document.findings.length === 0 && extraSections === '' ? joinLines : joinBlocks;
  return joinBlocks(
    joinSections(renderResult(report, detail), extraSections, results),
    repeatsTitles ? renderFindingTitles(report) : '',
    joinLines(renderSkipped(view, document, style, width), renderNotes(report), renderEnd(report)),
  );
}

/** Counts the screen rows that a text takes, including those that the terminal adds when it wraps a long command. */
const countScreenRows = (text: string, width: number): number =>
  stripVTControlCharacters(text)
    .split('\n')
    .reduce((rows, line) => rows + Math.max(1, Math.ceil(line.length / width)), 0);

function renderFitting(report: Report, detail = MAX_DETAIL, [reduction, ...laterReductions] = REDUCTIONS): string {
  const text = renderScreen(report, detail);
  if (reduction !== undefined && countScreenRows(text, report.width) > MAX_ROWS)
    return renderFitting(report, { ...detail, ...reduction }, laterReductions);
  return report.document.specs === undefined && renderComparison(report) === '' ? text : renderWithSpecs(report, detail);
}

/** The list of specs shrinks if that lets a failure fit on the screen. */
function renderWithSpecs(report: Report, detail: Detail): string {
  const { view, document, width } = report;
  const sectionsWith = (specRows: number): string =>
    joinBlocks(renderComparison(report), document.specs === undefined ? '' : renderSpecs(report, specRows));
  const notPassed = Math.min(detail.specRows, document.specs?.filter(({ status }) => status !== 'pass').length ?? 0);
  for (const specRows of hasFailedSpec(view) ? [detail.specRows, notPassed, 0] : []) {
    const text = renderScreen(report, detail, sectionsWith(specRows));
    if (countScreenRows(text, width) <= MAX_ROWS) return text;
  }
  const sections = sectionsWith(hasFailedSpec(view) ? notPassed : detail.specRows);
  return renderScreen(report, detail, sections, countScreenRows(sections, width) > MAX_ROWS / 2);
}

function renderAll(report: Report): string {
  const { view, document, additions, style, width } = report;
  const failing = renderFailingCases(view, report);
  const specs = renderSpecs(report, UNLIMITED);
  return joinBlocks(
    renderResult(report, MAX_DETAIL),
    renderComparison(report),
    specs,
    joinLines(renderGrid(view, style, width), style.dim(`  ${LEGEND}`)),
    joinLines(...additionLines(additions, width)),
    joinLines(renderChecksWithoutResult(document, style, width), renderNotes(report)),
    renderConvergence(view, style),
    failing,
    failing === '' && specs === '' ? '' : renderFindingTitles(report),
    renderEnd(report),
  );
}

/** Renders the default text report: the result and the findings, the table of checks by node, and the next step. The text ends with a newline. */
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
