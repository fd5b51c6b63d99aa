import { stripVTControlCharacters } from 'node:util';
import { memoize, sumBy, uniq, uniqBy } from 'es-toolkit';
import { cooldownWarningOf } from '../diagnose/phrases/safe-commands.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { suspectsName } from '../model/fingerprint.js';
import { plural } from '../model/plural.js';
import { runnable } from '../model/runnable.js';
import { failsRun } from '../verdict/exit-code.js';
import { type Addition, suggestedAdditionsOf } from './additions.js';
import { additionLines, stepAfterPass } from './additions-text.js';
import { renderComparison } from './comparison/comparison-terminal.js';
import { differenceLines } from './differences/difference-terminal.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { renderFailingCases, renderFailureSummary } from './failing-cases.js';
import { findingHeadline, renderEssentials, renderFinding, reproduceCommand, standaloneTitle } from './finding-text.js';
import { causesFirst, type FoldedFinding, foldFindings, restatesFailure } from './folded-findings.js';
import { renderFoldedGrid, renderGrid } from './grid.js';
import { headlineOf } from './headline.js';
import { leadingErrors, withResponseQuoted, wrongReplyIn } from './leading-errors.js';
import type { Reporter } from './reporter.js';
import { singleNodeWarningOf } from './single-node.js';
import type { AlikeFailures } from './specs/alike-failures.js';
import {
  blockPerTest,
  failureBlocks,
  renderFailureBlock,
  renderOtherSpecs,
  renderSpecList,
  withoutShownFailures,
} from './specs/spec-terminal.js';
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
  /** The findings in the order of the report, which begins with the `leading` errors. */
  readonly findings: readonly FoldedFinding[];
  readonly leading: readonly Finding[];
  readonly blocks: readonly AlikeFailures[];
  /** Each attempt to fit the screen needs the grid, which is slow to build for a large run. */
  readonly gridWith: (maxRows: number) => string;
  readonly additions: readonly Addition[];
  readonly style: Style;
  readonly width: number;
}

interface Detail {
  /** The first findings, up to this number, are shown in full. */
  readonly fullFindings: number;
  /** The first findings, up to this number, are shown at least in brief. So are the leading errors. */
  readonly briefFindings: number;
  /** From this position on, a leading error shows only its response and first check. */
  readonly essentialsFrom: number;
  /** The most titles of further findings. The rest are counted. */
  readonly titles: number;
  readonly gridRows: number;
  readonly examples: number;
  readonly specRows: number;
  readonly specBlocks: number;
  readonly valueLength: number;
  /** The most differences under one finding. */
  readonly differences: number;
}

const UNLIMITED = Number.POSITIVE_INFINITY;
const MAX_DETAIL: Detail = {
  fullFindings: UNLIMITED,
  briefFindings: UNLIMITED,
  essentialsFrom: UNLIMITED,
  titles: UNLIMITED,
  gridRows: 12,
  examples: 2,
  specRows: 5,
  specBlocks: 3,
  valueLength: UNLIMITED,
  differences: UNLIMITED,
};
const MAX_PASSED_SPEC_ROWS = 50;

/** These reductions are applied in order until the report fits on a screen. */
const REDUCTIONS: readonly Partial<Detail>[] = [
  { examples: 0 },
  { gridRows: 5, specRows: 2, valueLength: 340 },
  { fullFindings: 1 },
  { gridRows: 1, specRows: 1 },
  { fullFindings: 0 },
  { briefFindings: 2, specBlocks: 2, valueLength: 160 },
  { briefFindings: 1 },
  { specBlocks: 1 },
];

/** These hide titles and responses, so only a red report that is still too long gets them. */
const LAST_REDUCTIONS: readonly Partial<Detail>[] = [
  { titles: 10 },
  { differences: 1 },
  { titles: 3 },
  { specBlocks: 0 },
  { titles: 1 },
  { essentialsFrom: 0 },
];

/** The first findings, up to this number, keep their differences even if the report then exceeds a screen. */
const FINDINGS_WITH_DIFFERENCES = 3;

/** A screen has 40 rows, of which the progress lines above the report take 2. */
const SCREEN_ROWS = 38;
/** With its progress lines, a longer report still stays within 50 rows. */
const MAX_ROWS = 43;
const ROWS_PER_FURTHER_CAUSE = 18;
const MAX_CLOSING_TITLES = 3;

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

const shownDifferences = (document: Document, finding: Finding, { differences }: Detail) =>
  differencesFor(document, finding).slice(0, differences);

const countWithAdvice = ({ leading }: Report, { briefFindings }: Detail): number => Math.max(leading.length, briefFindings);

/** Lists the findings that get no advice: the first by their titles, and the rest as a count. */
function renderTitles(report: Report, findings: readonly FoldedFinding[], detail: Detail): string {
  const { document, style, width } = report;
  const start = countWithAdvice(report, detail);
  // A count of one finding would take the row of its title.
  const end = findings.length === start + detail.titles + 1 ? findings.length : start + detail.titles;
  const titles = findings.slice(start, end).flatMap((finding, index) => {
    const differences = start + index < FINDINGS_WITH_DIFFERENCES ? shownDifferences(document, finding, detail) : [];
    return [findingHeadline({ ...finding, title: standaloneTitle(finding) }, style, width), ...differenceLines(differences, style, width)];
  });
  const hiddenCount = sumBy(findings.slice(end), ({ foldedCount = 0 }) => 1 + foldedCount);
  return joinLines(...titles, hiddenCount === 0 ? '' : `and ${plural(hiddenCount, 'more finding')}; --all shows each`);
}

function renderResult(report: Report, shownFindings: readonly Finding[], detail: Detail): string {
  const { fullFindings, essentialsFrom } = detail;
  const { view, document, style, width } = report;
  const truncation = truncationWarningOf(view);
  const omitsAdvice = true;
  const headline = truncation === undefined ? headlineOf(document, omitsAdvice) : ({ word: 'TRUNCATED', text: truncation } as const);
  // A failed run has no headline, so it begins with a finding.
  const singleNode = singleNodeWarningOf(view);
  const label = singleNode === undefined || truncation !== undefined ? '' : `[${singleNode.label}] `;
  const findings = shownFindings.map((finding, index) => {
    const isFirstLine = index === 0 && headline === undefined;
    return isFirstLine ? { ...finding, title: `${label}${finding.title}` } : finding;
  });
  // All findings have the same `reproduce` command, so it is shown only once.
  const reproducible = findings.find((finding) => reproduceCommand(finding, document) !== undefined);
  return joinBlocks(
    joinLines(
      headline === undefined ? '' : renderHeadline(headline.word, `${label}${headline.text}`, report),
      ...differenceLines(differencesFor(document), style, width),
    ),
    renderProxy(document, style, width),
    ...findings.slice(0, countWithAdvice(report, detail)).map((finding, index) => {
      const recordPath = finding === reproducible ? document.record : null;
      const options = {
        style,
        width,
        record: recordPath,
        labConfig: document.labConfig,
        labFaults: document.labFaults,
        brief: index >= fullFindings,
        differences: shownDifferences(document, finding, detail),
      };
      const shown = options.brief ? withResponseQuoted(finding, view, document) : finding;
      return index < essentialsFrom ? renderFinding(shown, options) : renderEssentials(shown, options, wrongReplyIn(shown, view));
    }),
    renderTitles(report, findings, detail),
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
    hasPassed && cooldownWarningOf(view, document.findings) === undefined ? `${style.bold('next')}  ${stepAfterPass(view, additions)}` : '',
    style.dim(renderFooter(view, document, width)),
  );
}

/** Repeats the first causes at the end of a long report, because its start scrolls out of view. */
function renderClosingHeadline(findings: readonly Finding[], { style, width }: Report): string {
  const causes = findings.filter((finding, index) => failsRun(finding, 'error') && (index === 0 || !restatesFailure(finding)));
  return joinLines(...causes.slice(0, MAX_CLOSING_TITLES).map((finding) => findingHeadline(finding, style, width)));
}

/** The warning against another run stays, even if its finding is reduced to a title. */
function renderCooldownWarning(detailed: readonly Finding[], { view, document, style, width }: Report): string {
  const warning = cooldownWarningOf(view, document.findings);
  if (warning === undefined || document.remarks?.includes(warning)) return '';
  return detailed.some(({ firstCheck }) => firstCheck.includes(warning)) ? '' : style.yellow(wrap(warning, width));
}

const listsEverySpec = ({ document, blocks }: Report): boolean => document.exitCode === 0 && blocks.length === 0;

function renderScreen(report: Report, detail: Detail, lists = ''): string {
  const { view, document, style, width } = report;
  const blocks = report.blocks.slice(0, detail.specBlocks);
  const findings = report.findings.map((finding) => withoutShownFailures(finding, blocks, document));
  const detailed = findings.slice(0, countWithAdvice(report, detail));
  const differences = findings.slice(0, FINDINGS_WITH_DIFFERENCES).flatMap((finding) => shownDifferences(document, finding, detail));
  const sections = joinBlocks(
    lists,
    ...blocks.map((block) => renderFailureBlock(block, report, { findings: detailed, differences, maxValueLength: detail.valueLength })),
    listsEverySpec(report) ? '' : renderOtherSpecs(blocks, report, detail.specRows),
  );
  // A finding already says what its failed tests would say.
  const examples = findings.length === 0 || document.verdict === 'unknown' ? detail.examples : 0;
  const results = joinLines(report.gridWith(detail.gridRows), renderFailureSummary(view, examples, report));
  const joinSections = findings.length === 0 && sections === '' ? joinLines : joinBlocks;
  const body = joinSections(renderResult(report, findings, detail), sections, results);
  const notes = joinLines(renderCooldownWarning(detailed, report), renderSkipped(view, document, style, width), renderNotes(report));
  const text = joinBlocks(body, joinLines(notes, renderEnd(report)));
  if (countScreenRows(text, width) <= (sections === '' ? MAX_ROWS : SCREEN_ROWS)) return text;
  return joinBlocks(body, joinLines(notes, renderClosingHeadline(findings, report), renderEnd(report)));
}

/** Counts the screen rows that a text takes, including those that the terminal adds when it wraps a long command. */
const countScreenRows = (text: string, width: number): number =>
  runnable(stripVTControlCharacters(text))
    .split('\n')
    .reduce((rows, line) => rows + Math.max(1, Math.ceil(line.length / width)), 0);

function reducedDetail(report: Report, maxRows: number, detail: Detail, [reduction, ...later]: readonly Partial<Detail>[]): Detail {
  if (reduction === undefined || countScreenRows(renderScreen(report, detail), report.width) <= maxRows) return detail;
  return reducedDetail(report, maxRows, { ...detail, ...reduction }, later);
}

function placeOf({ culprits }: Finding): string {
  const nodes = culprits.filter(({ factor }) => factor === 'node');
  return suspectsName(nodes.length > 0 ? nodes : culprits);
}

/** Errors on the same nodes or with the same error status may have one cause, and a spec without a known cause may be an effect of any. Those add no rows. */
function rowsForFurtherCauses({ leading }: Report): number {
  const distinct = uniqBy(leading, (error) => {
    const status = error.unmet?.[0]?.status ?? 0;
    return status >= 400 ? `${error.id} ${status}` : error;
  });
  const causes = uniq(distinct.filter((error) => !restatesFailure(error)).map(placeOf));
  return causes.slice(1).length * ROWS_PER_FURTHER_CAUSE;
}

function renderFitting(report: Report): string {
  const extraRows = rowsForFurtherCauses(report);
  const preferredRows = report.blocks.length === 0 ? SCREEN_ROWS : MAX_ROWS;
  const brief = reducedDetail(report, preferredRows, MAX_DETAIL, REDUCTIONS);
  const preferred = reducedDetail(report, preferredRows + extraRows, brief, [{ essentialsFrom: 1 }]);
  const detail = report.document.exitCode === 0 ? preferred : reducedDetail(report, MAX_ROWS + extraRows, preferred, LAST_REDUCTIONS);
  // These lists are what the user ran the command for, so they may exceed the screen.
  const lists = joinBlocks(renderComparison(report), listsEverySpec(report) ? renderSpecList(report, MAX_PASSED_SPEC_ROWS) : '');
  return renderScreen(report, detail, lists);
}

function renderAll(report: Report): string {
  const { view, document, additions, style, width } = report;
  const failing = renderFailingCases(view, report);
  const findings = causesFirst(document.findings).map((finding) => withoutShownFailures(finding, report.blocks, document));
  const blockDetail = { findings: [], differences: [], maxCommandLength: UNLIMITED, maxValueLength: UNLIMITED };
  const specs = [...report.blocks.map((block) => renderFailureBlock(block, report, blockDetail)), renderSpecList(report, UNLIMITED)].join(
    '\n\n',
  );
  return joinBlocks(
    renderResult(report, findings, MAX_DETAIL),
    renderComparison(report),
    specs,
    joinLines(renderGrid(view, style, width, document), style.dim(`  ${LEGEND}`)),
    joinLines(...additionLines(additions, width)),
    joinLines(renderChecksWithoutResult(document, style, width), renderNotes(report)),
    renderConvergence(view, style),
    failing,
    failing === '' && specs === '' ? '' : renderClosingHeadline(findings, report),
    renderEnd(report),
  );
}

/** Renders the default text report: the result and the findings, the table of checks by node, and the next step. The text ends with a newline. */
export function renderTerminal(view: RunView, document: Document, options: TerminalOptions): string {
  const width = Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, options.width ?? DEFAULT_WIDTH));
  const blocks = options.all === true ? blockPerTest(view) : failureBlocks(view, document);
  const style = styleOf(options.color);
  const gridWith = memoize((maxRows: number) => renderFoldedGrid(view, document, style, width, maxRows));
  const folded = foldFindings(document.findings, view);
  const leading = leadingErrors(folded, view);
  const findings = uniq([...leading, ...folded]);
  const report = { view, document, findings, leading, blocks, gridWith, additions: suggestedAdditionsOf(view), style, width };
  return terminalText(`${options.all === true ? renderAll(report) : renderFitting(report)}\n`);
}

export const textReporter = {
  id: 'text',
  title: 'report',
  writesTo: 'stdout',
  render: ({ view, document }, context) => renderTerminal(view, document, context),
} satisfies Reporter;
