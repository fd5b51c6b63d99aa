import { failureFact } from '../../diagnose/specs/failure-facts.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { Document } from '../document.js';
import type { CasesOptions } from '../failing-cases.js';
import { oneLine } from '../one-line.js';
import { MAX_SHORT_COMMAND_LENGTH } from '../repeat.js';
import { colourForStatus } from '../style.js';
import { MARKS, plural } from '../words.js';
import { columnsOf, wrap } from '../wrap.js';
import { isSpecCase, specDataOf } from './spec-cases.js';
import { failureDetails, type SpecFailure, specFailures } from './spec-failures.js';
import { lackingPermissionText, specRows, statusCounts } from './spec-rows.js';

type FailureOptions = CasesOptions & { readonly document: Document };

const MAX_FAILURES = 10;
const LABEL_WIDTH = 10;
/** A longer name shifts only its own row, instead of widening every row. */
const MAX_NAME_COLUMN = 60;
const NAME_INDENT = 4;
const DETAIL_INDENT = 6;

export function renderSpecList({ specs, verdict }: Document, { style, width }: CasesOptions, maxRows: number): string {
  if (specs === undefined) return '';
  const { rows, hiddenRowsNote } = specRows(specs, maxRows);
  const alignedNameLengths = rows.map(({ spec }) => spec.name.length).filter((length) => length <= MAX_NAME_COLUMN);
  const nameWidth = alignedNameLengths.reduce((widest, length) => Math.max(widest, length), 0);
  const lines = rows.flatMap(({ spec, result, latency, convergence }) => {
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
  // The report's headline normally counts the specs that were skipped for lack of a permission. A failed run has no headline, so the count goes here.
  const skipped = verdict === 'fail' ? lackingPermissionText(specs) : '';
  const heading = `${style.bold(plural(specs.length, 'spec'))}: ${statusCounts(specs)}${skipped === '' ? '' : `. ${skipped}`}`;
  const footer = hiddenRowsNote === '' || rows.length === 0 ? [] : [style.dim(`  ${hiddenRowsNote}; --all lists each`)];
  return [wrap(heading, width), ...lines, ...footer].join('\n');
}

/** The specs of one `each` that miss the same expectation are shown as one failure. */
function shownFailures(view: RunView): readonly SpecFailure[] {
  const keyOf = ({ spec, first: { verdict } }: SpecFailure): string => {
    const { line, column, expected = verdict.reason } = specDataOf(verdict);
    return JSON.stringify([spec.file, spec.at, 'steps' in spec || spec.name, verdict.code, line, column, expected]);
  };
  return [...groupedBy(specFailures(view), keyOf).values()].flatMap((group) =>
    group[0] === undefined ? [] : { ...group[0], cases: group.flatMap(({ cases }) => cases) },
  );
}

/** Removes from the finding of a spec what the failure below it shows as well. */
export function withoutShownFailures(finding: Finding, view: RunView): Finding {
  if (finding.id !== 'spec-fails' && finding.id !== 'spec-fails-on-component') return finding;
  const shown = new Set(
    shownFailures(view)
      .slice(0, MAX_FAILURES)
      .flatMap(({ cases }) => cases.map(failureFact)),
  );
  const facts = finding.evidence.facts.filter((fact) => !shown.has(fact));
  if (facts.length === finding.evidence.facts.length) return finding;
  return { ...finding, evidence: { ...finding.evidence, facts }, next: '', ...(finding.id === 'spec-fails' && { specs: [] }) };
}

function renderFailure(failure: SpecFailure, view: RunView, { style, width, document }: FailureOptions, showAll: boolean): string {
  const { position, targets, frame, fields, command } = failureDetails(
    failure,
    view,
    showAll ? Number.POSITIVE_INFINITY : MAX_SHORT_COMMAND_LENGTH,
    width - 2,
  );
  const { status } = failure.first.verdict;
  const mark = colourForStatus(style, status)(MARKS[status]);
  const labelled = (label: string, text: string): string => `  ${style.dim(label.padEnd(LABEL_WIDTH))}${text}`;
  const siblings = new Set(failure.cases.filter(isSpecCase).map(({ cell }) => cell.part)).size - 1;
  const name = `${style.bold(oneLine(failure.spec.name))}${siblings > 0 ? ` (and ${siblings} more from the same "each")` : ''}`;
  const isQuoted = !showAll && failure.cases.every((test) => document.findings[0]?.evidence.quote === failureFact(test));
  return [
    `${mark} ${wrap(`${name}${targets === '' ? '' : ` > ${targets}`}`, width, 2)}`,
    `  ${style.cyan(position)}`,
    ...(frame?.split('\n') ?? []).map((line) => `  ${line}`),
    ...(isQuoted ? [] : fields).map(([label, text]) => labelled(label, wrap(text, width, LABEL_WIDTH + 2))),
    // A command is never wrapped, so that it can be copied.
    ...(command === undefined ? [] : [labelled('repeat', style.cyan(command))]),
  ].join('\n');
}

export function renderSpecFailures(view: RunView, options: FailureOptions, showAll: boolean): string {
  const failures = showAll ? specFailures(view, true) : shownFailures(view);
  const shown = showAll ? failures : failures.slice(0, MAX_FAILURES);
  const hidden = failures.length - shown.length;
  const overflowNote = hidden === 0 ? [] : [options.style.dim(`… and ${plural(hidden, 'more spec failure')}; --all shows each`)];
  return [...shown.map((failure) => renderFailure(failure, view, options, showAll)), ...overflowNote].join('\n\n');
}
