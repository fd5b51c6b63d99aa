import { type Assessment, renderTerminal } from 'aisbf-check';
import { sumBy } from 'es-toolkit';

const COLUMNS = 100;
/** A screen has 50 rows, of which the progress lines of a gate take 5. */
const MAX_ROWS = 45;

/** A long command takes several rows, because the terminal wraps it. */
export const screenRowsOf = (text: string): number =>
  sumBy(text.trimEnd().split('\n'), (line) => Math.max(1, Math.ceil(line.length / COLUMNS)));

/** Returns a complaint if the report does not fit on one screen. */
export function overlongReport({ view, document }: Assessment): readonly string[] {
  const rows = screenRowsOf(renderTerminal(view, { ...document, record: 'run.ndjson' }, { color: false, width: COLUMNS }));
  return rows > MAX_ROWS ? [`the report takes ${rows} rows`] : [];
}
