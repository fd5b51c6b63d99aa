import { partition } from 'es-toolkit';
import { isOutvoted } from '../diagnose/facts/votes.js';
import { casesOfCheck, isFailedCase, isPassedCase, mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Finding, Suspect } from '../model/finding.js';
import type { ResultStatus } from '../model/test-result.js';
import { mergeStatuses } from './check-summary.js';
import type { Document } from './document.js';
import { isSpecCase } from './specs/spec-cases.js';
import { MARKS } from './words.js';

export interface GridMark {
  readonly status: ResultStatus;
  /** The text to show, such as `✓`, `✗ 2 of 6` or `✓ 4, 2 skipped`. */
  readonly text: string;
}

export interface Grid {
  /** The node ids, followed by `balancer` and `cluster` if those have test cases. */
  readonly columns: readonly string[];
  /** Each row has one mark per column. A mark is undefined if the check has no test case in that column. */
  readonly rows: readonly { readonly check: string; readonly marks: readonly (GridMark | undefined)[] }[];
}

// The leading slash keeps these keys from clashing with a node id. It is removed for display.
const BALANCER_COLUMN = '/balancer';
const CLUSTER_COLUMN = '/cluster';

export const SHARED_COLUMNS: readonly string[] = [BALANCER_COLUMN, CLUSTER_COLUMN];

/** A test through the balancer belongs to the balancer, even if it names a node. */
export function columnOf({ test }: JudgedCase): string {
  if (test.entry === 'balancer') return BALANCER_COLUMN;
  return test.node ?? CLUSTER_COLUMN;
}

/** True if only the balancer serves the path of a spec. In an older record, such a test does not apply. */
export const leavesNodeUntested = (judged: JudgedCase): boolean =>
  isSpecCase(judged) &&
  judged.test.entry === 'direct' &&
  (judged.result.data['because'] === 'balancer-path' || judged.result.status === 'not-applicable');

export function markOf(cases: readonly JudgedCase[]): GridMark | undefined {
  const status = mergeStatuses(cases.map(({ result }) => result.status));
  const untestedCount = cases.filter(leavesNodeUntested).length;
  if (untestedCount > 0 && status !== 'fail' && status !== 'unknown') return { status: 'not-evaluated', text: `${untestedCount} untested` };
  if (status === undefined) return undefined;
  const count = cases.filter(({ result }) => result.status === status).length;
  if (status === 'not-evaluated') {
    const passedCount = cases.filter(isPassedCase).length;
    return { status, text: passedCount === 0 ? 'skipped' : `${MARKS.pass} ${passedCount}, ${count} skipped` };
  }
  const countText = status === 'pass' || cases.length === 1 ? '' : ` ${count} of ${cases.length}`;
  return { status, text: `${MARKS[status]}${countText}` };
}

/** True for a comparison that a node lost to the majority, although the findings blame only other nodes for it. */
function isOutvotedButRight(view: RunView, judged: JudgedCase, { findings }: Document): boolean {
  if (!isOutvoted(view, judged)) return false;
  const { check, node, part = '' } = judged.test;
  const related = findings.filter(({ checks, specs }) => checks.includes(check) && (!isSpecCase(judged) || specs?.includes(part)));
  const blamesOtherNodes = ({ culprits }: Finding): boolean =>
    culprits.length > 0 && culprits.every(({ factor, level }) => factor === 'node' && level !== node);
  return node !== undefined && related.length > 0 && related.every(blamesOtherNodes);
}

/** Crosses point to the broken nodes, so the only node that is right gets none for differing from them. */
export function gridMarkOf(view: RunView, cases: readonly JudgedCase[], document: Document | undefined): GridMark | undefined {
  const [outvoted, others] = partition(cases, (judged) => document !== undefined && isOutvotedButRight(view, judged, document));
  const mark = markOf(others);
  if (outvoted.length === 0) return mark;
  const note = `${outvoted.length} outvoted`;
  if (mark === undefined) return { status: 'not-applicable', text: note };
  const count = mark.status === 'pass' ? ` ${others.filter(isPassedCase).length}` : '';
  return { status: mark.status, text: `${mark.text}${count}, ${note}` };
}

function columnOfSuspect({ factor, level }: Suspect): string | undefined {
  if (factor === 'node') return level;
  return factor === 'entry' && level === 'balancer' ? BALANCER_COLUMN : undefined;
}

/** Returns the columns that the findings of a failed run point to. A cause without a column of its own gets that of the cluster, if no test failed. */
export function suspectColumnsOf(view: RunView, document: Document | undefined): readonly string[] {
  if (document?.verdict !== 'fail') return [];
  const unwaived = document.findings.filter(({ waived }) => waived === null);
  const errors = unwaived.filter(({ severity }) => severity !== 'warning');
  const suspects = (errors.length > 0 ? errors : unwaived).flatMap(({ culprits }) => culprits);
  const columns = suspects.flatMap((suspect) => columnOfSuspect(suspect) ?? []);
  return columns.length > 0 || view.cases.some(isFailedCase) ? columns : [CLUSTER_COLUMN];
}

/** A suspect whose tests were withheld has no cross, so it gets one in a row of its own. */
export function finishGrid({ columns, rows }: Grid, suspects: readonly string[]): Grid {
  const hasCross = (index: number): boolean => rows.some(({ marks }) => marks[index]?.status === 'fail');
  const lacksCross = columns.some((column, index) => suspects.includes(column) && !hasCross(index));
  const cross: GridMark = { status: 'fail', text: MARKS.fail };
  const suspectRow = { check: 'suspect', marks: columns.map((column) => (suspects.includes(column) ? cross : undefined)) };
  return { columns: columns.map((name) => name.replace(/^\//, '')), rows: lacksCross ? [suspectRow, ...rows] : rows };
}

export function gridOf(view: RunView, document?: Document): Grid {
  const suspects = suspectColumnsOf(view, document);
  const checks = view.record.started.checks.map(({ id }) => id).filter((id) => casesOfCheck(view, id).length > 0);
  const usedColumns = new Set([...view.cases.map(columnOf), ...suspects]);
  const columns = [...view.ctx.cluster.nodes.map(({ id }) => id), ...SHARED_COLUMNS].filter((column) => usedColumns.has(column));
  const rows = checks.map((check) => {
    const byColumn = mapByKnownKey(casesOfCheck(view, check), columnOf);
    return { check, marks: columns.map((column) => gridMarkOf(view, byColumn.get(column) ?? [], document)) };
  });
  return finishGrid({ columns, rows }, suspects);
}
