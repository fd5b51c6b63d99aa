import type { Cluster } from '../../cluster-file/cluster.js';
import type { TestCase } from '../../model/test-case.js';
import type { ResultStatus, TestResult } from '../../model/test-result.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { oneLine } from '../one-line.js';
import { plural } from '../words.js';

export function specProgress(cluster: Cluster, print: (line: string) => void) {
  const statusesByName = new Map<string, ResultStatus[]>();
  const testCounts = new Map<string, number>();
  return {
    planned(cases: readonly TestCase[]): void {
      testCounts.clear();
      for (const name of cases.flatMap((one) => declaredSpecNameOf(cluster, one) ?? []))
        testCounts.set(name, (testCounts.get(name) ?? 0) + 1);
    },
    judged(testCase: TestCase, { status }: TestResult): void {
      const name = declaredSpecNameOf(cluster, testCase);
      if (name === undefined) return;
      const statuses = statusesByName.get(name) ?? [];
      statusesByName.set(name, statuses);
      if (statuses.push(status) !== testCounts.get(name)) return;
      const count = (wanted: ResultStatus): number => statuses.filter((one) => one === wanted).length;
      const tests = plural(statuses.length - count('not-applicable'), 'test');
      if (count('fail') > 0) print(oneLine(`${name}: ${count('fail')} of ${tests} failed`));
      else if (count('pass') + count('unknown') > 0) print(oneLine(`${name}: ${count('pass')} of ${tests} passed`));
    },
  };
}
