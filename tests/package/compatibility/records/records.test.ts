import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { allChecks } from '../../../../packages/aisbf-check/src/checks/registry.js';
import { caseId } from '../../../../packages/aisbf-check/src/model/case-id.js';
import type { TestCase } from '../../../../packages/aisbf-check/src/model/test-case.js';
import { planRun } from '../../../../packages/aisbf-check/src/runner/plan.js';
import { judged, lostKinds } from '../../../../packages/aisbf-check/testing/record/looked-for.js';
import { releasedRecords, saidOf } from '../../../../packages/aisbf-check/testing/record/released-records.js';

/** Builds an id as released versions do in JUnit, Allure and histories. It does not use `caseId`, which is tested against it. */
const releasedId = ({ check, node, identity, route, entry, part }: TestCase): string =>
  [check, node, identity, route, entry, part].map((field) => encodeURIComponent(field ?? '-')).join('/');

const RECORDS = releasedRecords(join(import.meta.dirname, '../../../../fixtures/released'));

describe('records of released commits', () => {
  test.each(RECORDS.map((one) => [one.name, one] as const))('%s still gives the same results', (_, { record, expected }) => {
    expect(saidOf(judged(record).document)).toEqual(expected);
  });

  test.each(RECORDS.map((one) => [one.name, one] as const))('the cluster of %s keeps the ids of its test cases', (_, { record }) => {
    const plan = planRun(allChecks, judged(record).ctx, record.started.selection, (problem) => expect.fail(problem));
    const today = new Set(plan.cases.map(({ test }) => caseId(test)));
    expect(record.planned?.cells.map(releasedId).filter((id) => !today.has(id))).toEqual([]);
  });

  test('every recorded probe is still matched to its results, even if its wording has changed', () => {
    expect(lostKinds(RECORDS.map(({ record }) => judged(record)))).toEqual([]);
  });
});
