import { COMPARISON_FINDINGS } from '../changes/against/comparison.js';
import { changeLines } from '../model/change-lines.js';
import type { Finding, Waived } from '../model/finding.js';
import { shellQuote } from '../model/shell-quote.js';
import { oneLine } from './one-line.js';
import type { Style } from './style.js';
import { alternativeWords, evidenceWords, FIX_WORDS, plural, SYMPTOM_WORDS } from './words.js';
import { wrap } from './wrap.js';

const LABEL = 13;
/** Facts shown of one finding; the document has all. */
export const MAX_FACTS = 6;
const MAX_SPECS = 6;

function field(label: string, text: string, style: Style, width: number): string {
  return `  ${style.dim(label.padEnd(LABEL))}${wrap(text, width, LABEL + 2)}`;
}

/** Severity and title. */
export function findingHeadline(finding: Finding, style: Style, width: number): string {
  const severity = finding.waived !== null ? 'waived' : finding.severity;
  const paint = finding.waived !== null ? style.dim : finding.severity === 'warning' ? style.yellow : style.red;
  return `${paint(style.bold(severity.toUpperCase()))}  ${style.bold(wrap(finding.title, width, severity.length + 2))}`;
}

/** Counts first, then facts. What is wrong with the cluster file itself (a waiver, say) stands on no cells; some rules count by themselves. */
export function evidenceLines(finding: Finding): readonly string[] {
  const { inside, facts } = finding.evidence;
  const counts = evidenceWords(finding);
  return [...(inside.of === 0 || facts[0] === counts ? [] : [counts]), ...facts.slice(0, MAX_FACTS)];
}

/** The names of the specs that a finding explains, one a line. The document has all of them. */
export function explainedSpecLines({ specs = [] }: Finding, limit = MAX_SPECS): readonly string[] {
  const shown = specs.length > limit ? specs.slice(0, limit - 1) : specs;
  return [...shown.map((name) => oneLine(name)), ...(shown.length === specs.length ? [] : [`and ${specs.length - shown.length} more`])];
}

/** `1. The path of its endpoint is wrong: compare it with ...`, one line for each likely cause. */
export const likelyLines = ({ likely = [] }: Pick<Finding, 'likely'>): readonly string[] =>
  likely.map(({ cause, check }, index) => `${index + 1}. ${cause}: ${check}`);

function untilWords({ expires, daysLeft }: Waived): string {
  if (daysLeft === undefined) return `until ${expires}`;
  return daysLeft === 0 ? `until ${expires}, expires today` : `until ${expires}, ${plural(daysLeft, 'day')} left`;
}

/** How long a finding is tolerated, and why. */
export const waivedWords = (waived: Waived): string =>
  waived.baseline === undefined ? waiverWords(waived) : `${waived.reason}: ${waived.baseline} has it too`;

const waiverWords = (waived: Waived): string =>
  `${untilWords(waived)}: ${waived.reason}${waived.link === undefined ? '' : ` (${waived.link})`}`;

/** The command that rebuilds a recorded run on this machine. A lab cannot reproduce `spec-fails`, because no fault of the cluster is behind it. */
export const reproduceCommand = ({ id }: Finding, record: string | null | undefined): string | undefined =>
  typeof record !== 'string' || id === 'spec-fails' || COMPARISON_FINDINGS.includes(id)
    ? undefined
    : `aisbf-check reproduce ${shellQuote(record)}`;

export interface FindingTextOptions {
  readonly style: Style;
  /** Columns. */
  readonly width: number;
  /** Path of the run record; left out: none was kept, so that nothing can be reproduced. */
  readonly record?: string | null | undefined;
  /** Two lines of evidence, and neither symptom nor layer. */
  readonly brief?: boolean;
}

/** One finding: its title, then counts, facts, likely causes, the first check and the commands to run next. */
export function renderFinding(finding: Finding, { style, width, record, brief = false }: FindingTextOptions): string {
  const add = (label: string, text: string) => field(label, text, style, width);
  const lines = [findingHeadline(finding, style, width)];
  for (const [at, text] of evidenceLines(finding)
    .slice(0, brief ? 2 : undefined)
    .entries())
    lines.push(add(at === 0 ? 'evidence' : '', text));
  for (const [at, text] of explainedSpecLines(finding, brief ? 2 : MAX_SPECS).entries()) lines.push(add(at === 0 ? 'specs' : '', text));
  for (const [at, text] of changeLines(finding.changes).entries()) lines.push(add(at === 0 ? 'changed' : '', text));
  if (!brief && finding.symptom !== null) lines.push(add('symptom', SYMPTOM_WORDS[finding.symptom]));
  if (!brief && finding.layer !== null) lines.push(add('layer', finding.layer));
  if (finding.fix !== null) lines.push(add('fix', FIX_WORDS[finding.fix]));
  if (alternativeWords(finding) !== '') lines.push(add('alternative', alternativeWords(finding)));
  for (const [at, text] of (brief ? [] : likelyLines(finding)).entries()) lines.push(add(at === 0 ? 'likely' : '', text));
  lines.push(add('first check', finding.firstCheck));
  // A command is copied whole, so it is never broken.
  lines.push(`  ${style.dim('next'.padEnd(LABEL))}${style.cyan(finding.next)}`);
  lines.push(`  ${style.dim('explain'.padEnd(LABEL))}aisbf-check explain ${finding.id}`);
  const reproduce = reproduceCommand(finding, record);
  if (reproduce !== undefined) lines.push(`  ${style.dim('reproduce'.padEnd(LABEL))}${reproduce}`);
  if (finding.waived !== null) lines.push(add('waived', waivedWords(finding.waived)));
  return lines.join('\n');
}
