import { uniq } from 'es-toolkit';
import { isFailedCase, mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import { lacksSettingOrPermission } from './additions.js';
import type { Document } from './document.js';
import { columnOf, finishGrid, type Grid, gridMarkOf, leavesNodeUntested, SHARED_COLUMNS, suspectColumnsOf } from './grid-data.js';

const isFailedOrInconclusive = (judged: JudgedCase): boolean => isFailedCase(judged) || judged.result.status === 'unknown';

function worstNames(testCases: readonly JudgedCase[], nameOf: (judged: JudgedCase) => string | undefined, max: number): readonly string[] {
  return [...mapByKnownKey(testCases.filter(isFailedOrInconclusive), nameOf)]
    .map(([name, cases]) => ({ name, failures: cases.filter(isFailedCase).length }))
    .sort((a, b) => b.failures - a.failures)
    .slice(0, max)
    .map(({ name }) => name);
}

function foldLabels(names: readonly string[], kept: readonly string[], noun: string): ReadonlyMap<string, string> {
  const foldedNames = names.filter((name) => !kept.includes(name));
  const sharedLabel = plural(foldedNames.length, kept.length === 0 ? noun : `other ${noun}`);
  return new Map([
    ...names.filter((name) => kept.includes(name)).map((name) => [name, name] as const),
    ...foldedNames.map((name) => [name, foldedNames.length === 1 ? name : sharedLabel] as const),
  ]);
}

/**
 * Builds a compact table of results by check and node. Each failing check gets a row, and all other checks share one row. If there are more than
 * `maxNodes` nodes, the columns are folded in the same way.
 */
export function foldedGrid(view: RunView, document: Document, maxRows: number, maxNodes: number): Grid {
  // Test cases that only lack a setting or a permission are reported elsewhere.
  const testCases = view.cases.filter(
    (judged) => leavesNodeUntested(judged) || (judged.result.status !== 'not-applicable' && !lacksSettingOrPermission(judged)),
  );
  const suspects = suspectColumnsOf(view, document);
  const usedColumns = new Set([...testCases.map(columnOf), ...suspects]);
  const nodes = view.ctx.cluster.nodes.map(({ id }) => id).filter((id) => usedColumns.has(id));
  const nodeOf = ({ test }: JudgedCase) => (test.entry === 'balancer' ? undefined : test.node);
  const checkOf = ({ test }: JudgedCase) => test.check;

  // One column and one row are reserved for the folded nodes and checks.
  const worstNodes = uniq([...nodes.filter((node) => suspects.includes(node)), ...worstNames(testCases, nodeOf, maxNodes)]);
  const keptNodes = nodes.length <= maxNodes ? nodes : worstNodes.slice(0, maxNodes - 1);
  const keptChecks = worstNames(testCases, checkOf, maxRows - 1);
  const columnLabels = foldLabels(nodes, keptNodes, 'node');
  const rowLabels = foldLabels([...new Set(testCases.map(checkOf))], keptChecks, 'check');

  const columns = [...new Set(columnLabels.values()), ...SHARED_COLUMNS.filter((column) => usedColumns.has(column))];
  const columnLabelOf = (judged: JudgedCase): string => columnLabels.get(columnOf(judged)) ?? columnOf(judged);
  const byRow = mapByKnownKey(testCases, (judged) => rowLabels.get(checkOf(judged)));
  const rows = [...new Set(rowLabels.values())].map((rowLabel) => {
    const byColumn = mapByKnownKey(byRow.get(rowLabel) ?? [], columnLabelOf);
    return { check: rowLabel, marks: columns.map((column) => gridMarkOf(view, byColumn.get(column) ?? [], document)) };
  });
  const suspectLabels = suspects.map((column) => columnLabels.get(column) ?? column);
  return finishGrid({ columns, rows }, suspectLabels);
}
