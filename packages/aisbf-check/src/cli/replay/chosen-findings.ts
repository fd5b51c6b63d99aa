import type { JudgedCase } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { Assessment } from '../../report/assessment.js';
import { casesThatShow } from '../../run/tested-again.js';
import { failsRun } from '../../verdict/exit-code.js';

export interface CaseFilters {
  readonly testCase?: readonly string[];
  readonly node?: readonly string[];
  readonly via?: 'direct' | 'balancer';
}

export interface ChosenFinding {
  readonly finding: Finding;
  /** A finding about the cluster file or a comparison has none. */
  readonly cases: readonly JudgedCase[];
  /** True if the filters leave out some of its test cases. */
  readonly isPartial: boolean;
}

export const hasFilters = ({ testCase, node, via }: CaseFilters): boolean => (testCase ?? node ?? via) !== undefined;

export function isWanted({ id, test }: JudgedCase, filters: CaseFilters): boolean {
  // A test case that names a node but has no `entry` counts as direct.
  const via = test.entry ?? (test.node === undefined ? undefined : 'direct');
  const matchesId = filters.testCase === undefined || filters.testCase.includes(id);
  const matchesNode = filters.node === undefined || filters.node.some((nodeId) => nodeId === test.node);
  const matchesVia = filters.via === undefined || filters.via === via;
  return matchesId && matchesNode && matchesVia;
}

/** Returns the findings that made a run red. A record does not hold `--fail-on`, so warnings are chosen if it has no error. */
export function chooseFindings(recorded: Assessment, filters: CaseFilters): readonly ChosenFinding[] {
  const selected = recorded.document.findings.flatMap((finding) => {
    const all = casesThatShow(finding, recorded);
    const cases = all.filter((judged) => isWanted(judged, filters));
    return cases.length === 0 && hasFilters(filters) ? [] : [{ finding, cases, isPartial: cases.length < all.length }];
  });
  if (filters.testCase !== undefined) return selected;
  const errors = selected.filter(({ finding }) => failsRun(finding));
  const warnings = selected.filter(({ finding }) => failsRun(finding, 'warning'));
  return [errors, warnings].find(({ length }) => length > 0) ?? selected;
}
