import type { RunView } from '../../judge/run-view.js';
import type { Document } from '../document.js';
import type { CasesOptions } from '../failing-cases.js';
import { oneLine } from '../one-line.js';
import { paintOf } from '../style.js';
import { MARKS, plural } from '../words.js';
import { wrap } from '../wrap.js';
import { failureDetails, type SpecFailure, specFailures } from './spec-failures.js';
import { lackingPermissionText, specRows, statusCounts } from './spec-rows.js';

const MAX_ROWS = 50;
const MAX_FAILURES = 10;
const LABEL_WIDTH = 10;
/** A longer name pushes its own result to the right, instead of widening every row. */
const MAX_NAME_COLUMN = 60;

/** Renders one row for each spec, with its result and latency. Returns an empty string for a run without specs. */
export function renderSpecList({ specs, verdict }: Document, { style, width }: CasesOptions, all: boolean): string {
  if (specs === undefined) return '';
  const { rows, rest } = specRows(specs, all ? specs.length : MAX_ROWS);
  const nameWidth = rows.reduce(
    (widest, { spec }) => (spec.name.length > MAX_NAME_COLUMN ? widest : Math.max(widest, spec.name.length)),
    0,
  );
  const lines = rows.flatMap(({ spec, result, latency, convergence }) => {
    const paint = paintOf(style, spec.status);
    const columns = [oneLine(spec.name).padEnd(nameWidth), paint(oneLine(result)), ...(latency === '' ? [] : [style.dim(latency)])];
    const row = `  ${paint(MARKS[spec.status])} ${columns.join('  ')}`;
    return convergence === '' ? [row] : [row, style.dim(`      ${wrap(convergence, width, 6)}`)];
  });
  // Skipped specs are normally counted in the headline, but a failed run has none.
  const skipped = verdict === 'fail' ? lackingPermissionText(specs) : '';
  const heading = `${style.bold(plural(specs.length, 'spec'))}: ${statusCounts(specs)}${skipped === '' ? '' : `. ${skipped}`}`;
  return [heading, ...lines, ...(rest === '' ? [] : [style.dim(`  ${rest}; --all lists each`)])].join('\n');
}

function renderFailure(failure: SpecFailure, view: RunView, { style, width }: CasesOptions): string {
  const { position, targets, frame, fields, command } = failureDetails(failure, view);
  const { status } = failure.first.verdict;
  const labelled = (label: string, text: string): string => `  ${style.dim(label.padEnd(LABEL_WIDTH))}${text}`;
  return [
    `${paintOf(style, status)(MARKS[status])} ${style.bold(oneLine(failure.spec.name))}${targets === '' ? '' : ` > ${targets}`}`,
    `  ${style.cyan(position)}`,
    ...(frame?.split('\n') ?? []).map((line) => `  ${line}`),
    ...fields.map(([label, text]) => labelled(label, wrap(text, width, LABEL_WIDTH + 2))),
    // A command is never wrapped, so that it can be copied.
    ...(command === undefined ? [] : [labelled('repeat', style.cyan(command))]),
  ].join('\n');
}

/** Renders each failure of a spec with its source lines. Returns an empty string if there is none. */
export function renderSpecFailures(view: RunView, options: CasesOptions, all: boolean): string {
  const failures = specFailures(view, all);
  const shown = all ? failures : failures.slice(0, MAX_FAILURES);
  const hidden = failures.length - shown.length;
  const overflowNote = hidden === 0 ? [] : [options.style.dim(`… and ${plural(hidden, 'more failure')} of specs; --all shows each`)];
  return [...shown.map((failure) => renderFailure(failure, view, options)), ...overflowNote].join('\n\n');
}
