import { compact } from 'es-toolkit';
import { COMPARISON_FINDINGS } from '../changes/against/comparison.js';
import type { Difference } from '../differences/difference.js';
import { changeLines } from '../model/change-lines.js';
import type { Finding, Waived } from '../model/finding.js';
import { plural } from '../model/plural.js';
import { shellQuote } from '../model/shell-quote.js';
import { differenceLines } from './differences/difference-terminal.js';
import type { FoldedFinding } from './folded-findings.js';
import { oneLine } from './one-line.js';
import type { Style } from './style.js';
import { formatFailureCounts, formatOtherSuspects, layerText, SYMPTOM_WORDS } from './words.js';
import { wrap } from './wrap.js';

const LABEL_WIDTH = 13;
/** The most facts that a report shows for one finding. The JSON document has all of them. */
export const MAX_FACTS = 6;
const MAX_SPECS = 6;
const MAX_BRIEF_LINES = 2;

function renderField(label: string, text: string, style: Style, width: number): string {
  return `  ${style.dim(label.padEnd(LABEL_WIDTH))}${wrap(text, width, LABEL_WIDTH + 2)}`;
}

export function findingHeadline(finding: FoldedFinding, style: Style, width: number): string {
  const title = finding.foldedCount ? `${finding.title} (and ${finding.foldedCount} more like it)` : finding.title;
  const severity = finding.waived !== null ? 'waived' : finding.severity;
  const severityColour = finding.severity === 'warning' ? style.yellow : style.red;
  const paint = finding.waived !== null ? style.dim : severityColour;
  return `${paint(style.bold(severity.toUpperCase()))}  ${style.bold(wrap(title, width, severity.length + 2))}`;
}

export function evidenceLines(finding: Finding): readonly string[] {
  const { inside, facts, quote } = finding.evidence;
  const counts = formatFailureCounts(finding);
  const shownFacts = facts.slice(0, MAX_FACTS);
  const factsBeginWithCounts = facts[0] === counts;
  const lines = inside.of === 0 || factsBeginWithCounts ? shownFacts : [counts, ...shownFacts];
  return quote === undefined ? lines : [quote, ...lines.filter((line) => line !== quote)];
}

/** Without a quote, the first line only counts the failures. */
export const decidingEvidence = (finding: Finding): readonly string[] =>
  evidenceLines(finding).slice(0, finding.evidence.quote === undefined ? MAX_BRIEF_LINES : 1);

/** Leaves out the quoted error if the comparison shows it already. */
function evidenceBeside(differences: readonly Difference[], finding: Finding): readonly string[] {
  const errors = differences.flatMap(({ responses }) => responses.flatMap(({ error }) => error ?? []));
  return evidenceLines(finding).filter((line) => line !== finding.evidence.quote || !errors.some((error) => line.includes(`"${error}"`)));
}

/** The title of an unclear spec names only a place. So where a report shows nothing but the title, it shows the reasons instead. */
export function standaloneTitle({ id, title, waived, evidence }: Finding): string {
  return id === 'spec-unclear' && waived === null ? evidence.facts.slice(0, MAX_BRIEF_LINES).join('. ') : title;
}

export function explainedSpecLines({ specs = [] }: Finding, limit = MAX_SPECS): readonly string[] {
  const shown = specs.length > limit ? specs.slice(0, limit - 1) : specs;
  return [...shown.map((name) => oneLine(name)), ...(shown.length === specs.length ? [] : [`and ${specs.length - shown.length} more`])];
}

export const likelyCauseLines = ({ likely = [] }: Pick<Finding, 'likely'>): readonly string[] =>
  likely.map(({ cause, check }, index) => `${index + 1}. ${cause}: ${check}`);

function expiryText({ expires, daysLeft }: Waived): string {
  if (daysLeft === undefined) return `until ${expires}`;
  return daysLeft === 0 ? `until ${expires}, expires today` : `until ${expires}, ${plural(daysLeft, 'day')} left`;
}

export const waivedText = (waived: Waived): string =>
  waived.baseline === undefined ? waiverText(waived) : `${waived.reason}: ${waived.baseline} has it too`;

const waiverText = (waived: Waived): string =>
  `${expiryText(waived)}: ${waived.reason}${waived.link === undefined ? '' : ` (${waived.link})`}`;

/** Holds the fields of a run's document that `reproduce` reads. */
export interface RecordedRun {
  /** The path of the run record. Without it, the `reproduce` command is omitted. */
  readonly record?: string | null | undefined;
  readonly labConfig?: readonly string[] | undefined;
  readonly labFaults?: readonly string[] | undefined;
}

/**
 * Without the `--config` of a lab, `reproduce` would write a test that no repair of those files changes. With it, `reproduce` tries no
 * fault, so it would miss one that was injected.
 */
export function reproduceRunCommand({ record, labConfig = [], labFaults = [] }: RecordedRun): string | undefined {
  if (typeof record !== 'string') return undefined;
  const folders = labFaults.length === 0 ? labConfig : [];
  return ['aisbf-check reproduce', shellQuote(record), ...folders.map((folder) => `--config ${shellQuote(folder)}`)].join(' ');
}

/**
 * Returns the command that reproduces a recorded run in a local test cluster. Returns undefined without a record. It also returns undefined
 * for an unclear spec and for differences between two clusters, because no lab shows those findings.
 */
export function reproduceCommand({ id }: Finding, run: RecordedRun): string | undefined {
  return id === 'spec-unclear' || COMPARISON_FINDINGS.includes(id) ? undefined : reproduceRunCommand(run);
}

export const acceptAdviceOf = ({ id }: Finding): string =>
  id === 'database-shared-with-environment'
    ? 'If this is intended, add this line under `waivers:` in the cluster file:'
    : 'If this difference is intended, add these acceptedDifferences to the cluster file:';

export const acceptTextOf = ({ acceptLines = [], waived }: Finding): string => (waived === null ? acceptLines.join('\n') : '');

export interface FindingTextOptions extends RecordedRun {
  readonly style: Style;
  readonly width: number;
  /** Shows only 2 lines of evidence, and omits the symptom, the likely causes and usually the layer. */
  readonly brief?: boolean;
  readonly differences?: readonly Difference[];
}

/** Shows only the title, the deciding response and the first check. */
export function renderEssentials(finding: Finding, { style, width, differences = [] }: FindingTextOptions, wrongReply?: string): string {
  const evidence = differences.length > 0 ? compact([wrongReply]) : decidingEvidence(finding);
  return [
    findingHeadline(finding, style, width),
    ...differenceLines(differences, style, width),
    ...evidence.map((line, index) => renderField(index === 0 ? 'evidence' : '', line, style, width)),
    renderField('first check', finding.firstCheck, style, width),
  ].join('\n');
}

export function renderFinding(finding: Finding, { style, width, brief = false, differences = [], ...run }: FindingTextOptions): string {
  const lines = [findingHeadline(finding, style, width), ...differenceLines(differences, style, width)];
  const add = (label: string, ...texts: readonly string[]): void => {
    lines.push(...texts.map((text, index) => renderField(index === 0 ? label : '', text, style, width)));
  };
  // A command is never wrapped, so that it can be copied.
  const addCommand = (label: string, command: string): void => {
    lines.push(`  ${style.dim(label.padEnd(LABEL_WIDTH))}${command}`);
  };
  add('evidence', ...evidenceBeside(differences, finding).slice(0, brief ? MAX_BRIEF_LINES : undefined));
  add('specs', ...explainedSpecLines(finding, brief ? MAX_BRIEF_LINES : MAX_SPECS));
  add('changed', ...changeLines(finding.changes, finding.changesCommand));
  if (!brief && finding.symptom !== null) add('symptom', SYMPTOM_WORDS[finding.symptom]);
  // A reader who is told nothing else repairs what is broken, so even a brief finding says if route policy is to change.
  if (layerText(finding) !== '' && (!brief || finding.fix === 'route-policy')) add('layer', layerText(finding));
  if (formatOtherSuspects(finding) !== '') add('alternative', formatOtherSuspects(finding));
  if (!brief) add('likely', ...likelyCauseLines(finding));
  add('first check', finding.firstCheck);
  if (finding.next !== '') addCommand('next', style.cyan(finding.next));
  addCommand('explain', `aisbf-check explain ${finding.id}`);
  const reproduce = reproduceCommand(finding, run);
  if (reproduce !== undefined) addCommand('reproduce', reproduce);
  if (finding.waived !== null) add('waived', waivedText(finding.waived));
  if (acceptTextOf(finding) !== '') {
    add('accept', acceptAdviceOf(finding));
    // The lines are neither indented nor wrapped, so that they can be pasted.
    lines.push(acceptTextOf(finding));
  }
  return lines.join('\n');
}
