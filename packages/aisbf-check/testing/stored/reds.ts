import { expect, test } from 'vitest';
import type { Check } from '../../src/checks/core/check.js';
import { contractOf } from '../../src/contracts/registry.js';
import { judgeRecord } from '../../src/judge/judge.js';
import type { TestResult } from '../../src/model/test-result.js';
import { stored } from './records.js';
import { type RerunOptions, rerun } from './rerun.js';

/** One way for a check to be anything but green. */
export interface Red extends Pick<RerunOptions, 'cluster' | 'edits'> {
  readonly fault: string;
  /** Name of a record of the corpus; default: the healthy lab. Without `edits` and `cluster` it is judged as it stands. */
  readonly record?: string;
  /** Test case without the check's id: `aisbf-3/-/-/-/-`. */
  readonly cell: string;
  /** Default: fail. */
  readonly status?: TestResult['status'];
  readonly code: TestResult['code'];
  readonly data?: Readonly<Record<string, unknown>>;
  /** Test cases of the same check that must still pass. */
  readonly stillGreen?: readonly string[];
}

function resultsOf(checks: readonly Check[], { record, cluster, edits }: Red): ReadonlyMap<string, TestResult> {
  if (record !== undefined && cluster === undefined && edits === undefined)
    return new Map(judgeRecord(stored(record), checks, contractOf).cells.map(({ id, verdict }) => [id, verdict]));
  return rerun({ checks, ...(record && { record: stored(record) }), ...(cluster && { cluster }), ...(edits && { edits }) }).results;
}

/**
 * In each of these records that test case of the check has that code.
 * @param beside checks whose probes it looks at
 */
export function goesRed(check: Check, reds: readonly Red[], beside: readonly Check[] = []): void {
  test.each(reds)('$cell: $fault gives $code', (red) => {
    const { cell, status = 'fail', code, data = {}, stillGreen = [] } = red;
    const results = resultsOf([check, ...beside], red);
    const result = results.get(`${check.id}/${cell}`);
    expect(result).toMatchObject({ status, code, data });
    // An overlap of prefixes is read from the cluster file.
    if (status === 'fail' && code !== 'prefixes-overlap') expect(result?.evidence.length).toBeGreaterThan(0);
    for (const green of stillGreen) expect(results.get(`${check.id}/${green}`)).toMatchObject({ status: 'pass' });
  });
}
