import type { Assessment } from 'aisbf-check/runs';
import { sumBy } from 'es-toolkit';
import { runnable } from '../../packages/aisbf-check/src/model/runnable.js';
import { renderTerminal } from '../../packages/aisbf-check/src/report/terminal.js';

const COLUMNS = 100;
/** A screen has 50 rows, of which the progress lines of a gate take 5. */
const MAX_ROWS = 45;

/** A long command takes several rows, because the terminal wraps it. */
export const screenRowsOf = (text: string): number =>
  sumBy(text.trimEnd().split('\n'), (line) => Math.max(1, Math.ceil(line.length / COLUMNS)));

const MAX_ERRORS_WITH_ADVICE = 3;

const withoutSpaces = (text: string): string => text.replaceAll(/\s/g, '');

/** Returns a complaint if the report of one fault does not fit on one screen, or if shortening it hid the advice for an error. */
export function screenProblems({ view, document }: Assessment, faultCount: number): readonly string[] {
  if (faultCount === 0) return [];
  const screen = renderTerminal(view, { ...document, record: 'run.ndjson' }, { color: false, width: COLUMNS });
  const rows = screenRowsOf(screen);
  const errors = document.findings.filter(({ severity, waived }) => severity !== 'warning' && waived === null);
  const withAdvice = errors.filter(({ firstCheck }) => withoutSpaces(screen).includes(withoutSpaces(runnable(firstCheck))));
  return [
    ...(faultCount === 1 && rows > MAX_ROWS ? [`the report takes ${rows} rows`] : []),
    ...(withAdvice.length < Math.min(errors.length, MAX_ERRORS_WITH_ADVICE) ? ['the report lacks the first check of an error'] : []),
  ];
}
