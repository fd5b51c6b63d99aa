import type { JudgedCase, RunView } from '../../judge/run-view.js';

/** What was concluded from one probe. */
export interface JudgedOn {
  /** Checks that looked at its response. */
  readonly checks: ReadonlySet<string>;
  /** Test cases that it decided; failed ones first. */
  readonly decided: readonly JudgedCase[];
}

const isFailed = ({ verdict }: JudgedCase): boolean => verdict.status === 'fail';

/** By the key of each probe that a test case rests on. */
export function judgedOn(cases: RunView['cells']): ReadonlyMap<string, JudgedOn> {
  const byKey = new Map<string, { readonly checks: Set<string>; readonly decided: JudgedCase[] }>();
  const entryOf = (key: string) => {
    const known = byKey.get(key) ?? { checks: new Set<string>(), decided: [] };
    byKey.set(key, known);
    return known;
  };
  for (const testCase of [...cases.filter(isFailed), ...cases.filter((one) => !isFailed(one))]) {
    for (const key of testCase.verdict.evidence) entryOf(key).checks.add(testCase.cell.check);
    const [decisive] = testCase.verdict.evidence;
    if (decisive !== undefined) entryOf(decisive).decided.push(testCase);
  }
  return byKey;
}
