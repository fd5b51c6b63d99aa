import type { RunView } from '../judge/run-view.js';
import type { Document } from './document.js';
import { foldedGrid } from './folded-grid.js';
import { type Grid, gridOf } from './grid-data.js';
import { plainTable } from './plain-table.js';
import { colourForStatus, type Style } from './style.js';

const COLUMN_GAP = 2;

function renderTable({ columns, rows }: Grid, style: Style): string {
  const colouredRows = rows.map(({ check, marks }) => {
    const texts = marks.map((mark) => {
      if (mark === undefined) return '';
      const paint = colourForStatus(style, mark.status);
      return paint(mark.text);
    });
    return [check, ...texts];
  });
  return plainTable(columns, colouredRows);
}

const maxLength = (words: readonly string[]): number => Math.max(0, ...words.map((word) => word.length));

function fittingColumns({ columns, rows }: Grid, width: number): number {
  let usedWidth = maxLength(rows.map(({ check }) => check)) + COLUMN_GAP;
  for (const [index, column] of columns.entries()) {
    usedWidth += maxLength([column, ...rows.map(({ marks }) => marks[index]?.text ?? '')]) + COLUMN_GAP;
    if (usedWidth > width) return Math.max(1, index);
  }
  return columns.length;
}

const sliceColumns = ({ columns, rows }: Grid, start: number, end?: number): Grid => ({
  columns: columns.slice(start, end),
  rows: rows.map((row) => ({ ...row, marks: row.marks.slice(start, end) })).filter(({ marks }) => marks.some((mark) => mark !== undefined)),
});

/** Renders the result of every check on every node. If the columns do not fit in `width`, they are split over several tables. */
export function renderGrid(view: RunView, style: Style, width: number, document?: Document): string {
  const tables: string[] = [];
  for (let remaining = gridOf(view, document); remaining.columns.length > 0;) {
    const count = fittingColumns(remaining, width);
    tables.push(renderTable(sliceColumns(remaining, 0, count), style));
    remaining = sliceColumns(remaining, count);
  }
  return tables.join('\n\n');
}

const MAX_NODE_COLUMNS = 8;
/** The narrowest table has one column for the worst node and one for all other nodes. */
const MIN_NODE_COLUMNS = 2;

export function renderFoldedGrid(view: RunView, document: Document, style: Style, width: number, maxRows: number): string {
  for (let nodeColumns = Math.min(MAX_NODE_COLUMNS, view.ctx.cluster.nodes.length); ; nodeColumns -= 1) {
    const grid = foldedGrid(view, document, maxRows, nodeColumns);
    if (grid.rows.length === 0) return '';
    if (nodeColumns <= MIN_NODE_COLUMNS || fittingColumns(grid, width) === grid.columns.length) return renderTable(grid, style);
  }
}
