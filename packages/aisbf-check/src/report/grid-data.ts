import { casesOf, groupedBy, passed } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { ResultStatus } from '../model/test-result.js';
import { mergeStatuses } from './check-summary.js';
import { MARKS } from './words.js';

/** What a check came to in one column. */
export interface GridMark {
  readonly status: ResultStatus;
  /** `✓`, `✗ 2 of 6`, `✓ 4, 2 skipped`. */
  readonly text: string;
}

export interface Grid {
  /** Nodes, then `balancer` and `cluster` where something stands there. */
  readonly columns: readonly string[];
  /** A mark per column, undefined where the check has no test case there. */
  readonly rows: readonly { readonly check: string; readonly marks: readonly (GridMark | undefined)[] }[];
}

// With a slash, so that no node can be mistaken for them.
const BALANCER = '/balancer';
const WHOLE = '/cluster';

/** Columns after those of nodes. */
export const SHARED_COLUMNS: readonly string[] = [BALANCER, WHOLE];

/** The column a test case stands in: the balancer's own doing is not the node's. */
export const columnOf = ({ cell }: JudgedCase): string => (cell.entry === 'balancer' ? BALANCER : (cell.node ?? WHOLE));

export function markOf(cases: readonly JudgedCase[]): GridMark | undefined {
  const status = mergeStatuses(cases.map(({ verdict }) => verdict.status));
  if (status === undefined) return undefined;
  const count = cases.filter(({ verdict }) => verdict.status === status).length;
  if (status === 'not-evaluated') {
    const good = cases.filter(passed).length;
    return { status, text: good === 0 ? 'skipped' : `${MARKS.pass} ${good}, ${count} skipped` };
  }
  const share = status === 'pass' || cases.length === 1 ? '' : ` ${count} of ${cases.length}`;
  return { status, text: `${MARKS[status]}${share}` };
}

/** The node x check grid as data, for every format that shows it. */
export function gridOf(view: RunView): Grid {
  const checks = view.record.started.checks.map(({ id }) => id).filter((id) => casesOf(view, id).length > 0);
  const used = new Set(view.cells.map(columnOf));
  const columns = [...view.ctx.cluster.nodes.map(({ id }) => id), ...SHARED_COLUMNS].filter((column) => used.has(column));
  const rows = checks.map((check) => {
    const byColumn = groupedBy(casesOf(view, check), columnOf);
    return { check, marks: columns.map((column) => markOf(byColumn.get(column) ?? [])) };
  });
  return { columns: columns.map((name) => name.replace(/^\//, '')), rows };
}
