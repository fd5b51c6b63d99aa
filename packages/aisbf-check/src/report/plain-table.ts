import Table from 'cli-table3';

/** The table has no borders, so that it stays legible in any font when it is pasted into a ticket. */
const NO_BORDERS = {
  top: '',
  'top-mid': '',
  'top-left': '',
  'top-right': '',
  bottom: '',
  'bottom-mid': '',
  'bottom-left': '',
  'bottom-right': '',
  left: '',
  'left-mid': '',
  mid: '',
  'mid-mid': '',
  right: '',
  'right-mid': '',
  middle: '',
};

/** Formats rows as aligned columns without trailing spaces. `columns` are the headings of all columns but the first, which has none. */
export function plainTable(columns: readonly string[], rows: readonly (readonly string[])[]): string {
  const table = new Table({
    head: ['', ...columns],
    chars: NO_BORDERS,
    style: { head: [], border: [], 'padding-left': 2, 'padding-right': 0 },
  });
  for (const row of rows) table.push([...row]);
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n');
}
