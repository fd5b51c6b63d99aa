import { expect, test } from 'vitest';
import { contractOf } from '../../src/contracts/registry.js';
import type { Check } from '../../src/engine/check.js';
import { judgeRecord } from '../../src/judge/judge.js';
import type { TestResult } from '../../src/model/test-result.js';
import { namedIn } from './random-names.js';
import { stored } from './records.js';
import { type RerunOptions, rerun } from './rerun.js';

/** A fault, and the result other than a pass (a "red") that it must cause in one test case of a check. */
export interface Red extends Pick<RerunOptions, 'cluster' | 'edits'> {
  readonly fault: string;
  /** The name of a stored record; the default is the healthy lab. Without `edits` and `cluster` it is evaluated unchanged. */
  readonly record?: string;
  /** The id of the test case without the id of the check, such as `aisbf-3/-/-/-/-`. It may use the lab's usual names with any record. */
  readonly test: string;
  /** The default is `fail`. */
  readonly status?: TestResult['status'];
  readonly code: TestResult['code'];
  readonly data?: Readonly<Record<string, unknown>>;
  /** Test cases of the same check that must still pass. */
  readonly stillGreen?: readonly string[];
}

function resultsOf(checks: readonly Check[], { record, cluster, edits }: Red): ReadonlyMap<string, TestResult> {
  if (record !== undefined && cluster === undefined && edits === undefined)
    return new Map(judgeRecord(stored(record), checks, contractOf).cases.map(({ id, result }) => [id, result]));
  return rerun({ checks, ...(record && { record: stored(record) }), ...(cluster && { cluster }), ...(edits && { edits }) }).results;
}

/**
 * Defines one unit test for each fault, which asserts that the check gives the expected result.
 * @param beside other checks that must run too, because this one reads their probes
 */
export function goesRed(check: Check, reds: readonly Red[], beside: readonly Check[] = []): void {
  test.each(reds)('$test: $fault gives $code', (red) => {
    const { record, test, status = 'fail', code, data = {}, stillGreen = [] } = red;
    const results = resultsOf([check, ...beside], red);
    const resultOf = (id: string) => results.get(`${check.id}/${record === undefined ? id : namedIn(record, id)}`);
    const result = resultOf(test);
    expect(result).toMatchObject({ status, code, data });
    // Overlapping prefixes are found in the cluster file, so that failure has no probe as evidence.
    if (status === 'fail' && code !== 'prefixes-overlap') expect(result?.evidence.length).toBeGreaterThan(0);
    for (const green of stillGreen) expect(resultOf(green)).toMatchObject({ status: 'pass' });
  });
}
