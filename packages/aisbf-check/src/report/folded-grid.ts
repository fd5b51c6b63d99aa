import { failed, groupedBy } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { needsAddition } from './additions.js';
import { columnOf, type Grid, markOf, SHARED_COLUMNS } from './grid-data.js';
import { plural } from './words.js';

const isFailedOrInconclusive = (cell: JudgedCase): boolean => failed(cell) || cell.verdict.status === 'unknown';

/** Returns up to `max` names of nodes or checks that have failed or inconclusive test cases, the one with the most failures first. */
function worstNames(cells: readonly JudgedCase[], nameOf: (cell: JudgedCase) => string | undefined, max: number): readonly string[] {
  return [...groupedBy(cells.filter(isFailedOrInconclusive), nameOf)]
    .map(([name, cases]) => ({ name, failures: cases.filter(failed).length }))
    .sort((a, b) => b.failures - a.failures)
    .slice(0, max)
    .map(({ name }) => name);
}

/** Maps each row or column name to its label. Names in `kept` keep their own label, and the others share one such as `5 other nodes`. */
function foldLabels(names: readonly string[], kept: readonly string[], noun: string): ReadonlyMap<string, string> {
  const others = names.filter((name) => !kept.includes(name));
  const sharedLabel = plural(others.length, kept.length === 0 ? noun : `other ${noun}`);
  return new Map([
    ...names.filter((name) => kept.includes(name)).map((name) => [name, name] as const),
    ...others.map((name) => [name, others.length === 1 ? name : sharedLabel] as const),
  ]);
}

/**
 * Builds a compact table of results by check and node. Each failing check gets a row, and all other checks share one row. If there are more than
 * `maxNodes` nodes, the columns are folded in the same way.
 */
export function foldedGrid(view: RunView, maxRows: number, maxNodes: number): Grid {
  const cells = view.cells.filter((one) => one.verdict.status !== 'not-applicable' && !needsAddition(one));
  const usedColumns = new Set(cells.map(columnOf));
  const nodes = view.ctx.cluster.nodes.map(({ id }) => id).filter((id) => usedColumns.has(id));
  const nodeOf = ({ cell }: JudgedCase) => (cell.entry === 'balancer' ? undefined : cell.node);
  const checkOf = ({ cell }: JudgedCase) => cell.check;
  const keptNodes = nodes.length <= maxNodes ? nodes : worstNames(cells, nodeOf, maxNodes - 1);
  const columnLabels = foldLabels(nodes, keptNodes, 'node');
  const rowLabels = foldLabels([...new Set(cells.map(checkOf))], worstNames(cells, checkOf, maxRows - 1), 'check');
  const columns = [...new Set(columnLabels.values()), ...SHARED_COLUMNS.filter((column) => usedColumns.has(column))];
  const byRow = groupedBy(cells, (testCase) => rowLabels.get(checkOf(testCase)));
  const rows = [...new Set(rowLabels.values())].map((check) => {
    const byColumn = groupedBy(byRow.get(check) ?? [], (testCase) => columnLabels.get(columnOf(testCase)) ?? columnOf(testCase));
    return { check, marks: columns.map((column) => markOf(byColumn.get(column) ?? [])) };
  });
  // The balancer and cluster columns have a leading slash internally, so that they cannot clash with a node id.
  return { columns: columns.map((name) => name.replace(/^\//, '')), rows };
}
