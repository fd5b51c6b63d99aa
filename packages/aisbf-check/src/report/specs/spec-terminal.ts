import type { RunView } from '../../judge/run-view.js';
import type { Document } from '../document.js';
import type { CasesOptions } from '../failing-cases.js';
import { oneLine } from '../one-line.js';
import { colourForStatus } from '../style.js';
import { MARKS, plural } from '../words.js';
import { wrap } from '../wrap.js';
import { failureDetails, type SpecFailure, specFailures } from './spec-failures.js';
import { lackingPermissionText, specRows, statusCounts } from './spec-rows.js';

// Renders the specs (tests that the user wrote in YAML) in the text report. With `showAll` (`--all`), nothing is left out.

const MAX_ROWS = 50;
const MAX_FAILURES = 10;
const LABEL_WIDTH = 10;
/** The widest name column. A longer name shifts only its own row, instead of widening every row. */
const MAX_NAME_COLUMN = 60;
const CONVERGENCE_INDENT = 6;

/** Renders one row for each spec, with its result and latency. Returns an empty string for a run without specs. */
export function renderSpecList({ specs, verdict }: Document, { style, width }: CasesOptions, showAll: boolean): string {
  if (specs === undefined) return '';
  const { rows, rest: hiddenRowsNote } = specRows(specs, showAll ? specs.length : MAX_ROWS);
  const alignedNameLengths = rows.map(({ spec }) => spec.name.length).filter((length) => length <= MAX_NAME_COLUMN);
  const nameWidth = alignedNameLengths.reduce((widest, length) => Math.max(widest, length), 0);
  const lines = rows.flatMap(({ spec, result, latency, convergence }) => {
    const paint = colourForStatus(style, spec.status);
    const columns = [oneLine(spec.name).padEnd(nameWidth), paint(oneLine(result)), ...(latency === '' ? [] : [style.dim(latency)])];
    const row = `  ${paint(MARKS[spec.status])} ${columns.join('  ')}`;
    if (convergence === '') return [row];
    // If the spec polls until a condition is met, a second line says how long each node took.
    return [row, style.dim(`${' '.repeat(CONVERGENCE_INDENT)}${wrap(convergence, width, CONVERGENCE_INDENT)}`)];
  });
  // The report's headline normally counts the specs that were skipped for lack of a permission. A failed run has no headline, so the count goes here.
  const skipped = verdict === 'fail' ? lackingPermissionText(specs) : '';
  const heading = `${style.bold(plural(specs.length, 'spec'))}: ${statusCounts(specs)}${skipped === '' ? '' : `. ${skipped}`}`;
  const footer = hiddenRowsNote === '' ? [] : [style.dim(`  ${hiddenRowsNote}; --all lists each`)];
  return [heading, ...lines, ...footer].join('\n');
}

function renderFailure(failure: SpecFailure, view: RunView, { style, width }: CasesOptions): string {
  const { position, targets, frame, fields, command } = failureDetails(failure, view);
  const { status } = failure.first.verdict;
  const mark = colourForStatus(style, status)(MARKS[status]);
  const labelled = (label: string, text: string): string => `  ${style.dim(label.padEnd(LABEL_WIDTH))}${text}`;
  return [
    `${mark} ${style.bold(oneLine(failure.spec.name))}${targets === '' ? '' : ` > ${targets}`}`,
    `  ${style.cyan(position)}`,
    ...(frame?.split('\n') ?? []).map((line) => `  ${line}`),
    ...fields.map(([label, text]) => labelled(label, wrap(text, width, LABEL_WIDTH + 2))),
    // A command is never wrapped, so that it can be copied.
    ...(command === undefined ? [] : [labelled('repeat', style.cyan(command))]),
  ].join('\n');
}

/** Renders each failure of a spec with its source lines. Returns an empty string if there is none. */
export function renderSpecFailures(view: RunView, options: CasesOptions, showAll: boolean): string {
  // Tests that failed at the same line are shown together, unless `showAll` is true.
  const failures = specFailures(view, showAll);
  const shown = showAll ? failures : failures.slice(0, MAX_FAILURES);
  const hidden = failures.length - shown.length;
  const overflowNote = hidden === 0 ? [] : [options.style.dim(`… and ${plural(hidden, 'more failure')} of specs; --all shows each`)];
  return [...shown.map((failure) => renderFailure(failure, view, options)), ...overflowNote].join('\n\n');
}
