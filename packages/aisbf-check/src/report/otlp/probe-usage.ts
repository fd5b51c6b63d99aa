import type { JudgedCase, RunView } from '../../judge/run-view.js';

/** How the response to one probe was used in the evaluation. */
export interface ProbeUsage {
  /** The ids of the checks that used the response as evidence. */
  readonly checks: ReadonlySet<string>;
  /** The test cases whose result the response decided, failed ones first. */
  readonly decided: readonly JudgedCase[];
}

const isFailed = ({ verdict }: JudgedCase): boolean => verdict.status === 'fail';

/** Maps the key of each probe that is evidence for a test case to its usage. The first evidence of a test case is the one that decided it. */
export function probeUsageByKey(cases: RunView['cells']): ReadonlyMap<string, ProbeUsage> {
  const byKey = new Map<string, { readonly checks: Set<string>; readonly decided: JudgedCase[] }>();
  const entryOf = (key: string) => {
    const entry = byKey.get(key) ?? { checks: new Set<string>(), decided: [] };
    byKey.set(key, entry);
    return entry;
  };
  for (const testCase of [...cases.filter(isFailed), ...cases.filter((one) => !isFailed(one))]) {
    for (const key of testCase.verdict.evidence) entryOf(key).checks.add(testCase.cell.check);
    const [decisive] = testCase.verdict.evidence;
    if (decisive !== undefined) entryOf(decisive).decided.push(testCase);
  }
  return byKey;
}
