import { failed, groupedBy } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { needsAddition } from './additions.js';
import { columnOf, type Grid, markOf, SHARED_COLUMNS } from './grid-data.js';
import { plural } from './words.js';

const isTroubled = (cell: JudgedCase): boolean => failed(cell) || cell.verdict.status === 'unknown';

/** The names with most failures, `max` at most. */
function worstNames(cells: readonly JudgedCase[], nameOf: (cell: JudgedCase) => string | undefined, max: number): readonly string[] {
  return [...groupedBy(cells.filter(isTroubled), nameOf)]
    .map(([name, own]) => ({ name, failures: own.filter(failed).length }))
    .sort((a, b) => b.failures - a.failures)
    .slice(0, max)
    .map(({ name }) => name);
}

/** Labels of rows or columns by name, in their order: those that are not kept share the last one. */
function folded(names: readonly string[], kept: readonly string[], noun: string): ReadonlyMap<string, string> {
  const rest = names.filter((name) => !kept.includes(name));
  const shared = plural(rest.length, kept.length === 0 ? noun : `other ${noun}`);
  return new Map([
    ...names.filter((name) => kept.includes(name)).map((name) => [name, name] as const),
    ...rest.map((name) => [name, rest.length === 1 ? name : shared] as const),
  ]);
}

/** The grid with a row for each check that failed, and one for all others. Of more than `maxNodes` nodes, the same holds for columns. */
export function foldedGrid(view: RunView, maxRows: number, maxNodes: number): Grid {
  const cells = view.cells.filter((one) => one.verdict.status !== 'not-applicable' && !needsAddition(one));
  const used = new Set(cells.map(columnOf));
  const nodes = view.ctx.cluster.nodes.map(({ id }) => id).filter((id) => used.has(id));
  const nodeOf = ({ cell }: JudgedCase) => (cell.entry === 'balancer' ? undefined : cell.node);
  const checkOf = ({ cell }: JudgedCase) => cell.check;
  const columnLabels = folded(nodes, nodes.length <= maxNodes ? nodes : worstNames(cells, nodeOf, maxNodes - 1), 'node');
  const rowLabels = folded([...new Set(cells.map(checkOf))], worstNames(cells, checkOf, maxRows - 1), 'check');
  const columns = [...new Set(columnLabels.values()), ...SHARED_COLUMNS.filter((column) => used.has(column))];
  const byRow = groupedBy(cells, (one) => rowLabels.get(checkOf(one)));
  const rows = [...new Set(rowLabels.values())].map((check) => {
    const byColumn = groupedBy(byRow.get(check) ?? [], (one) => columnLabels.get(columnOf(one)) ?? columnOf(one));
    return { check, marks: columns.map((column) => markOf(byColumn.get(column) ?? [])) };
  });
  return { columns: columns.map((name) => name.replace(/^\//, '')), rows };
}
