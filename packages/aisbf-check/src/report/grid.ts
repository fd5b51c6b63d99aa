import type { RunView } from '../judge/run-view.js';
import { foldedGrid } from './folded-grid.js';
import { type Grid, gridOf } from './grid-data.js';
import { plainTable } from './plain-table.js';
import { paintOf, type Style } from './style.js';

function table({ columns, rows }: Grid, style: Style): string {
  return plainTable(
    columns,
    rows.map(({ check, marks }) => [check, ...marks.map((mark) => (mark === undefined ? '' : paintOf(style, mark.status)(mark.text)))]),
  );
}

const longest = (words: readonly string[]): number => Math.max(0, ...words.map((word) => word.length));

/** How many of the first columns fit beside the names of the checks; at least one. */
function fittingColumns({ columns, rows }: Grid, width: number): number {
  let used = longest(rows.map(({ check }) => check)) + 2;
  for (const [at, column] of columns.entries()) {
    used += longest([column, ...rows.map(({ marks }) => marks[at]?.text ?? '')]) + 2;
    if (used > width) return Math.max(1, at);
  }
  return columns.length;
}

const slice = ({ columns, rows }: Grid, start: number, end?: number): Grid => ({
  columns: columns.slice(start, end),
  rows: rows.map((row) => ({ ...row, marks: row.marks.slice(start, end) })).filter(({ marks }) => marks.some((mark) => mark !== undefined)),
});

/** Every check on every node. Wide clusters get several tables. */
export function renderGrid(view: RunView, style: Style, width: number): string {
  const tables: string[] = [];
  for (let rest = gridOf(view); rest.columns.length > 0; ) {
    const count = fittingColumns(rest, width);
    tables.push(table(slice(rest, 0, count), style));
    rest = slice(rest, count);
  }
  return tables.join('\n\n');
}

const MAX_NODES = 8;
/** The worst node, and all others. */
const MIN_NODES = 2;

/** One table of at most `maxRows` rows below its head, whatever the size of the cluster. Empty where nothing was tested. */
export function renderFoldedGrid(view: RunView, style: Style, width: number, maxRows: number): string {
  for (let nodes = Math.min(MAX_NODES, view.ctx.cluster.nodes.length); ; nodes -= 1) {
    const grid = foldedGrid(view, maxRows, nodes);
    if (grid.rows.length === 0) return '';
    if (nodes <= MIN_NODES || fittingColumns(grid, width) === grid.columns.length) return table(grid, style);
  }
}
