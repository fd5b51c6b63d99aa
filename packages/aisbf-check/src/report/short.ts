import { cooldownWarningOf } from '../diagnose/phrases/safe-commands.js';
import type { RunView } from '../judge/run-view.js';
import { changeLines } from '../model/change-lines.js';
import { differenceLine } from './differences/difference-text.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { evidenceLines, explainedSpecLines, reproduceCommand, standaloneTitle, waivedText } from './finding-text.js';
import { causesFirst } from './folded-findings.js';
import { headlineOf } from './headline.js';
import { oneLine } from './one-line.js';
import { proxyText } from './proxy-text.js';
import type { Reporter } from './reporter.js';
import { singleNodeWarningOf } from './single-node.js';
import { terminalText } from './terminal-text.js';
import { truncationWarningOf } from './truncation.js';
import { plural } from './words.js';

const MAX_LINES = 12;
const MAX_EVIDENCE_LINES = 3;
/** The limit is high so that commands, which users copy, are not truncated. */
const MAX_LINE_LENGTH = 2_000;

function findingLines(finding: Document['findings'][number], compared: readonly string[]): readonly string[] {
  const evidence = evidenceLines(finding).slice(0, MAX_EVIDENCE_LINES - compared.length);
  return [
    `${finding.severity.toUpperCase()}  ${finding.title}`,
    ...compared,
    ...evidence.map((line, index) => (index === 0 ? `evidence: ${line}` : line)),
    ...(finding.specs === undefined ? [] : [`specs: ${explainedSpecLines(finding).join('; ')}`]),
    ...(finding.changes === undefined ? [] : [`changed: ${changeLines(finding.changes, finding.changesCommand).join('; ')}`]),
    ...(finding.likely === undefined ? [] : [`likely: ${finding.likely.map(({ cause }) => cause).join('; ')}`]),
    `first check: ${finding.firstCheck}`,
    ...(finding.next === '' ? [] : [`next: ${finding.next}`]),
  ];
}

/** The finding that holds the warning may be waived. */
function withCooldownWarning(lines: readonly string[], view: RunView): readonly string[] {
  const warning = cooldownWarningOf(view);
  if (warning === undefined || lines.some((line) => line.includes(warning))) return lines;
  return [...lines, warning];
}

function versionsLine({ record: { started, decided } }: RunView, document: Document): string {
  const parts = [
    `aisbf-check ${started.tool}`,
    `contract ${document.contract}`,
    `release ${decided?.release ?? 'unknown'}`,
    started.at,
    ...(document.proxy === undefined ? [] : [`proxy ${proxyText(document.proxy)}`]),
    `exit code ${document.exitCode}`,
  ];
  return `${document.cluster}: ${parts.join(', ')}`;
}

/**
 * Renders a report of at most 12 lines for pasting into a ticket: the first finding in detail, the titles of the other and the waived findings, and the
 * versions.
 */
export function renderShort(view: RunView, document: Document): string {
  const [firstFinding, ...otherFindings] = causesFirst(document.findings).filter(({ waived }) => waived === null);
  const truncation = truncationWarningOf(view);
  const headline = truncation === undefined ? headlineOf(document) : { word: 'TRUNCATED', text: truncation };
  const header = headline === undefined ? [] : [`${headline.word}  ${oneLine(headline.text)}`];
  const differences = [...differencesFor(document), ...(firstFinding === undefined ? [] : differencesFor(document, firstFinding))];
  const compared = differences.slice(0, 1).map(differenceLine);
  const observed = firstFinding === undefined ? compared : findingLines(firstFinding, compared);
  const details = withCooldownWarning(observed, view);
  const reproduce = firstFinding && reproduceCommand(firstFinding, document.record);
  const recordLine = reproduce === undefined ? `record: ${document.record}` : `reproduce: ${reproduce}`;
  const footer = document.record === null ? [versionsLine(view, document)] : [recordLine, versionsLine(view, document)];
  const freeLines = MAX_LINES - header.length - details.length - footer.length;
  const others = [
    ...otherFindings.map((finding) => `also ${finding.severity}: ${standaloneTitle(finding)}`),
    ...document.findings.flatMap(({ title, waived }) => (waived === null ? [] : `waived: ${title} (${waivedText(waived)})`)),
  ];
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
