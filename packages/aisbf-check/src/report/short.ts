import { sortBy } from 'es-toolkit';
import { cooldownWarningOf } from '../diagnose/phrases/safe-commands.js';
import type { RunView } from '../judge/run-view.js';
import { changeLines } from '../model/change-lines.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import { plural } from '../model/plural.js';
import { differenceLine } from './differences/difference-text.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { decidingEvidence, evidenceLines, explainedSpecLines, reproduceCommand, standaloneTitle, waivedText } from './finding-text.js';
import { causesFirst, foldFindings } from './folded-findings.js';
import { headlineOf } from './headline.js';
import { leadingErrors, withResponseQuoted, wrongReplyIn } from './leading-errors.js';
import { oneLine } from './one-line.js';
import { proxyText } from './proxy-text.js';
import { releaseText } from './release-text.js';
import type { Reporter } from './reporter.js';
import { singleNodeWarningOf } from './single-node.js';
import { terminalText } from './terminal-text.js';
import { truncationWarningOf } from './truncation.js';

const MAX_LINES = 12;
const MAX_EVIDENCE_LINES = 3;
/** The limit is high so that commands, which users copy, are not truncated. */
const MAX_LINE_LENGTH = 2_000;

/** If not all lines fit, those with the highest rank go first. */
const RANKS = { required: 0, command: 1, detail: 2 } as const;

interface Line {
  readonly text: string;
  readonly rank: number;
}

const ranked = (rank: keyof typeof RANKS, ...texts: readonly string[]): readonly Line[] =>
  texts.map((text) => ({ text, rank: RANKS[rank] }));

function mostImportant(lines: readonly Line[], count: number): readonly string[] {
  const kept = sortBy(lines, ['rank']).slice(0, count);
  return lines.filter((line) => kept.includes(line)).map(({ text }) => text);
}

const evidenceInOneLine = (finding: Finding): readonly string[] => {
  const evidence = decidingEvidence(finding).join('; ');
  return evidence === '' ? [] : [`evidence: ${evidence}`];
};

/** A comparison does not show a wrong reply, so the quote after it is needed too. */
const countRequired = (finding: Finding, compared: readonly string[], view: RunView): number =>
  compared.length > 0 && wrongReplyIn(finding, view) !== undefined ? 2 : 1;

function firstFindingLines(finding: Finding, compared: readonly string[], isOnlyError: boolean, view: RunView): readonly Line[] {
  const { severity, title, specs, changes, changesCommand, likely, firstCheck, next } = finding;
  const evidence = isOnlyError
    ? evidenceLines(finding).map((line, index) => (index === 0 ? `evidence: ${line}` : line))
    : evidenceInOneLine(finding);
  const observed = [...compared, ...evidence];
  const required = countRequired(finding, compared, view);
  const details = [
    ...observed.slice(required, MAX_EVIDENCE_LINES),
    ...(specs === undefined ? [] : [`specs: ${explainedSpecLines(finding).join('; ')}`]),
    ...(changes === undefined ? [] : [`changed: ${changeLines(changes, changesCommand).join('; ')}`]),
    ...(likely === undefined ? [] : [`likely: ${likely.map(({ cause }) => cause).join('; ')}`]),
  ];
  return [
    ...ranked('required', `${severity.toUpperCase()}  ${title}`, ...observed.slice(0, required)),
    ...ranked('detail', ...details),
    ...ranked('required', `first check: ${firstCheck}`),
    ...(next === '' ? [] : ranked('command', `next: ${next}`)),
  ];
}

const titleLine = (finding: Finding): string => `also ${finding.severity}: ${standaloneTitle(finding)}`;

function furtherErrorLines(error: Finding, view: RunView, document: Document): readonly Line[] {
  const compared = differencesFor(document, error).slice(0, 1).map(differenceLine);
  const observed = [...compared, ...evidenceInOneLine(error)].slice(0, countRequired(error, compared, view));
  // The response shares the line of the title, so that three errors leave room for the first one's command.
  return ranked('required', [titleLine(error), ...observed].join(' | '), `first check: ${error.firstCheck}`);
}

function detailLines(findings: readonly Finding[], view: RunView, document: Document): readonly Line[] {
  const [first, ...further] = findings.map((finding) => withResponseQuoted(finding, view, document));
  const differences = [...differencesFor(document), ...(first === undefined ? [] : differencesFor(document, first))];
  const compared = differences.slice(0, 1).map(differenceLine);
  const lines = [
    ...(first === undefined ? ranked('required', ...compared) : firstFindingLines(first, compared, further.length === 0, view)),
    ...further.flatMap((error) => furtherErrorLines(error, view, document)),
  ];
  // The finding that holds the warning may be waived.
  const warning = cooldownWarningOf(view, document.findings);
  if (warning === undefined || lines.some(({ text }) => text.includes(warning))) return lines;
  return [...lines, ...ranked('required', warning)];
}

function versionsLine(view: RunView, document: Document): string {
  const { started } = view.record;
  const parts = [
    `aisbf-check ${started.tool}`,
    releaseText(view),
    started.at,
    ...(document.proxy === undefined ? [] : [`proxy ${proxyText(document.proxy)}`]),
    `exit code ${document.exitCode}`,
  ];
  return `${document.cluster}: ${parts.join(', ')}`;
}

/**
 * Renders a report of at most 12 lines for pasting into a ticket: the leading errors with their advice, the titles of the other and the
 * waived findings, and the versions.
 */
export function renderShort(view: RunView, document: Document): string {
  const unwaived = causesFirst(document.findings).filter(({ waived }) => waived === null);
  const [firstFinding] = unwaived;
  const leading = leadingErrors(foldFindings(unwaived, view), view);
  const detailed = leading.length > 0 ? leading : unwaived.slice(0, 1);
  const isDetailed = (finding: Finding): boolean =>
    detailed.some((shown) => shown.title === finding.title && fingerprintOf(shown) === fingerprintOf(finding));
  const truncation = truncationWarningOf(view);
  const headline = truncation === undefined ? headlineOf(document) : { word: 'TRUNCATED', text: truncation };
  const header = headline === undefined ? [] : [`${headline.word}  ${oneLine(headline.text)}`];
  const reproduce = firstFinding && reproduceCommand(firstFinding, document);
  const recordLine = reproduce === undefined ? `record: ${document.record}` : `reproduce: ${reproduce}`;
  const footer = document.record === null ? [versionsLine(view, document)] : [recordLine, versionsLine(view, document)];
  const others = [
    ...unwaived.filter((finding) => !isDetailed(finding)).map(titleLine),
    ...document.findings.flatMap(({ title, waived }) => (waived === null ? [] : `waived: ${title} (${waivedText(waived)})`)),
  ];
  const bodyLines = MAX_LINES - header.length - footer.length;
  const details = mostImportant(detailLines(detailed, view, document), bodyLines - Math.min(1, others.length));
  const freeLines = bodyLines - details.length;
  // If the other findings do not all fit, one line is kept free to count the rest.
  const listed = others.length <= freeLines ? others : others.slice(0, freeLines - 1);
  const hiddenCount = others.length - listed.length;
  const lines = [...header, ...details, ...listed, ...(hiddenCount === 0 ? [] : [`and ${plural(hiddenCount, 'more finding')}`]), ...footer];
  const singleNode = singleNodeWarningOf(view);
  if (singleNode !== undefined) lines[0] = `${lines[0]} [${singleNode.label}]`;
  return terminalText(`${lines.map((line) => oneLine(line, MAX_LINE_LENGTH)).join('\n')}\n`);
}

export const shortReporter = {
  id: 'short',
  title: 'short report',
  writesTo: 'stdout',
  render: ({ view, document }) => renderShort(view, document),
} satisfies Reporter;
