import { partition, uniq } from 'es-toolkit';
import { failureFact } from '../../diagnose/specs/failure-facts.js';
import type { Difference } from '../../differences/difference.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import { plural } from '../../model/plural.js';
import { shortenInMiddle } from '../../model/shortened.js';
import { failsRun } from '../../verdict/exit-code.js';
import type { Document } from '../document.js';
import type { CasesOptions } from '../failing-cases.js';
import { restatesFailure } from '../folded-findings.js';
import { oneLine } from '../one-line.js';
import { MAX_SHORT_COMMAND_LENGTH } from '../repeat.js';
import { colourForStatus } from '../style.js';
import { MARKS } from '../words.js';
import { columnsOf, wrap } from '../wrap.js';
import { type AlikeFailures, alikeFailures } from './alike-failures.js';
import { chatFields, failureDetails, specFailures, valuesOf } from './spec-failures.js';
import { lackingPermissionText, type SpecRow, specRows, statusCounts } from './spec-rows.js';
import type { SpecSummary } from './spec-summary.js';

interface SpecOptions extends CasesOptions {
  readonly view: RunView;
  readonly document: Document;
}

const MAX_NAMES = 3;
const LABEL_WIDTH = 10;
/** A longer name shifts only its own row, instead of widening every row. */
const MAX_NAME_COLUMN = 60;
const NAME_INDENT = 4;
const DETAIL_INDENT = 6;

function rowLines(rows: readonly SpecRow[], { style, width }: CasesOptions): readonly string[] {
  const alignedNameLengths = rows.map(({ spec }) => spec.name.length).filter((length) => length <= MAX_NAME_COLUMN);
  const nameWidth = alignedNameLengths.reduce((widest, length) => Math.max(widest, length), 0);
  return rows.flatMap(({ spec, result, latency, convergence }) => {
    const paint = colourForStatus(style, spec.status);
    const [mark, name] = [paint(MARKS[spec.status]), oneLine(spec.name)];
    const outcome = [paint(oneLine(result)), ...(latency === '' ? [] : [style.dim(latency)])].join('  ');
    const detail = (text: string): string => `${' '.repeat(DETAIL_INDENT)}${wrap(text, width, DETAIL_INDENT)}`;
    const row = `  ${mark} ${name.padEnd(nameWidth)}  ${outcome}`;
    return [
      ...(columnsOf(row) <= width ? [row] : [`  ${mark} ${wrap(name, width, NAME_INDENT)}`, detail(outcome)]),
      ...(convergence === '' ? [] : [style.dim(detail(convergence))]),
    ];
  });
}

function renderCounts(specs: readonly SpecSummary[], { document: { verdict }, style, width }: SpecOptions): string {
  // The report's headline normally counts the specs that were skipped for lack of a permission. A failed run has no headline, so the count goes here.
  const skipped = verdict === 'fail' ? lackingPermissionText(specs) : '';
  const heading = `${style.bold(plural(specs.length, 'spec'))}: ${statusCounts(specs)}${skipped === '' ? '' : `. ${skipped}`}`;
  return wrap(heading, width);
}

export function renderSpecList(options: SpecOptions, maxRows: number): string {
  const { specs } = options.document;
  if (specs === undefined) return '';
  const { rows, hiddenRowsNote } = specRows(specs, maxRows);
  const footer = hiddenRowsNote === '' ? [] : [options.style.dim(`  ${hiddenRowsNote}; --all lists each`)];
  return [renderCounts(specs, options), ...rowLines(rows, options), ...footer].join('\n');
}

const namesIn = ({ failures }: AlikeFailures): readonly string[] => uniq(failures.map(({ spec }) => spec.name));

/** Lists the specs that neither passed nor are in a block. Those with the same result share a row. */
export function renderOtherSpecs(blocks: readonly AlikeFailures[], options: SpecOptions, maxRows: number): string {
  const { specs } = options.document;
  if (specs === undefined) return '';
  const shown = new Set(blocks.flatMap(namesIn));
  const others = specs.filter(({ name, status }) => status !== 'pass' && !shown.has(name));
  const groups = [...mapByKnownKey(specRows(others, others.length).rows, ({ result }) => result).values()];
  const rows = groups.slice(0, maxRows).flatMap(([row, ...alike]) => {
    if (row === undefined) return [];
    const more = alike.length === 0 ? '' : ` (and ${plural(alike.length, 'more spec')})`;
    return { ...row, spec: { ...row.spec, name: `${row.spec.name}${more}` }, latency: '', convergence: '' };
  });
  const hasMore = others.length > rows.length || others.some(({ status }) => status === 'fail');
  const footer = hasMore ? [options.style.dim('  --all shows each spec')] : [];
  return [renderCounts(specs, options), ...rowLines(rows, options), ...footer].join('\n');
}

/** A failure without a known cause comes first, because only its block shows it. Each known cause needs just one example. */
export function failureBlocks(view: RunView, { findings }: Document): readonly AlikeFailures[] {
  const [restating, causes] = partition(findings, restatesFailure);
  const withoutCause = new Set(restating.flatMap(({ specs = [] }) => specs));
  const [unexplained, explained] = partition(alikeFailures(view), (block) => namesIn(block).some((name) => withoutCause.has(name)));
  const blocking = new Set(findings.filter((finding) => failsRun(finding, 'error')).flatMap(({ specs = [] }) => specs));
  const blockingFirst = (blocks: readonly AlikeFailures[]) =>
    partition(blocks, (block) => namesIn(block).some((name) => blocking.has(name))).flat();
  return blockingFirst([...unexplained, ...blockingFirst(explained).slice(0, Math.max(1, causes.length))]);
}

const factsIn = memoizePerObject((blocks: readonly AlikeFailures[]): ReadonlySet<string> => {
  const failures = blocks.flatMap((block) => block.failures);
  return new Set(failures.flatMap(({ cases }) => cases.map(failureFact)));
});

/** Removes from a finding what the blocks below it show as well. */
export function withoutShownFailures(finding: Finding, blocks: readonly AlikeFailures[], { findings }: Document): Finding {
  // With several findings, the names say which specs belong to which.
  const needsNames = findings.length > 1 && !restatesFailure(finding);
  const specs = needsNames ? (finding.specs ?? []) : [];
  if (!restatesFailure(finding) && finding.id !== 'spec-fails-on-component') return { ...finding, specs };
  const shown = factsIn(blocks);
  const facts = finding.evidence.facts.filter((fact) => !shown.has(fact));
  const hasBlock = facts.length < finding.evidence.facts.length;
  return { ...finding, specs, evidence: { ...finding.evidence, facts }, next: hasBlock ? '' : finding.next };
}

function alikeText(names: readonly string[]): string {
  const listed = names.slice(0, MAX_NAMES).map((name) => `"${oneLine(name, MAX_NAME_COLUMN)}"`);
  return `${listed.join(', ')}${names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : ''}`;
}

interface BlockDetail {
  /** The findings and differences that stand above the block. It does not repeat their responses and commands. */
  readonly findings: readonly Finding[];
  readonly differences: readonly Difference[];
  readonly maxCommandLength?: number;
  readonly maxValueLength: number;
}

export function renderFailureBlock(block: AlikeFailures, { view, style, width }: SpecOptions, detail: BlockDetail): string {
  const { findings, differences, maxCommandLength = MAX_SHORT_COMMAND_LENGTH, maxValueLength } = detail;
  const { example } = block;
  const { position, targets, frame, fields, command } = failureDetails(example, view, maxCommandLength, width - 2);
  const { status } = example.first.result;
  const labelled = (label: string, text: string): string => `  ${style.dim(label.padEnd(LABEL_WIDTH))}${text}`;
  const field = (label: string, text: string): string => labelled(label, wrap(text, width, LABEL_WIDTH + 2));
  const responses = differences.flatMap((difference) => difference.responses);
  const isCompared = (judged: JudgedCase): boolean =>
    responses.some(({ error }) => error !== undefined && valuesOf(judged, view).received?.endsWith(error));
  const isQuoted = (judged: JudgedCase): boolean => findings.some(({ evidence }) => evidence.quote === failureFact(judged));
  const isResponseShown = example.cases.every((judged) => isQuoted(judged) || isCompared(judged));
  const isCommandNeeded = !isResponseShown || findings.every(({ next }) => next === '');
  const otherNames = namesIn(block).slice(1);
  const heading = `${style.bold(oneLine(example.spec.name))}${targets === '' ? '' : ` > ${targets}`}`;
  return [
    `${colourForStatus(style, status)(MARKS[status])} ${wrap(heading, width, 2)}`,
    `  ${style.cyan(position)}`,
    ...(frame?.split('\n') ?? []).map((line) => `  ${line}`),
    ...(isResponseShown ? chatFields(example.cases) : fields).map(([label, text]) => field(label, shortenInMiddle(text, maxValueLength))),
    // A command is never wrapped, so that it can be copied.
    ...(command === undefined || !isCommandNeeded ? [] : [labelled('repeat', style.cyan(command))]),
    ...(otherNames.length === 0 ? [] : [field('likewise', alikeText(otherNames))]),
  ].join('\n');
}

export const blockPerTest = (view: RunView): readonly AlikeFailures[] =>
  specFailures(view, /* separately */ true).map((failure) => ({ example: failure, failures: [failure] }));
