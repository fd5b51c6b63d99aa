import { memoize } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { judged } from '../../../testing/checks/judged.js';
import { isRecorded, labOf } from '../../../testing/stored/other-sizes.js';
import { healthy } from '../../../testing/stored/records.js';
import { contextOf, oddities, rerun } from '../../../testing/stored/rerun.js';
import { allChecks } from '../../checks/registry.js';
import type { Check } from '../../engine/check.js';
import { judgeCase } from '../../engine/judge-case.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { planRun } from '../plan.js';
import { startTestCases } from './collect-probes.js';
import { LiveResponses } from './recording/live-responses.js';

/** Counts how often a response is looked up. */
class CountingResponses extends LiveResponses {
  looks = 0;

  override has(key: string): boolean {
    this.looks++;
    return super.has(key);
  }

  override get(key: string): Observation | undefined {
    this.looks++;
    return super.get(key);
  }

  override *all(): Iterable<Observation> {
    for (const observation of super.all()) {
      this.looks++;
      yield observation;
    }
  }
}

/** Runs a check on so many nodes. Probing and judging use the same responses, so the run is cached. */
const runsOf = memoizePerObject((check: Check) =>
  memoize((nodes: number) => {
    const { cluster, edits } = labOf(nodes);
    // How long a run observes depends on the clock, not on the number of nodes.
    const limits = { ...healthy().started.cluster.limits, observeMs: 0 };
    return rerun({ checks: [check], cluster: { ...cluster, limits }, edits });
  }),
);

const counting = (observations: readonly Observation[]): CountingResponses => {
  const responses = new CountingResponses();
  for (const observation of observations) responses.add(observation);
  return responses;
};

const broken = (text: string): never => {
  throw new Error(text);
};

/** Counts the lookups of one scheduler pass after every probe has a response. */
function looksOfSending(check: Check, nodes: number): number {
  const { ctx, record } = runsOf(check)(nodes);
  const { cases } = planRun([check], ctx, undefined, broken);
  expect(cases.length).toBeGreaterThan(0);
  const responses = counting(record.observations);
  const open = startTestCases({ responses, problem: broken }, cases, ({ check: own, test }) => judgeCase(own, test, ctx))();
  expect(open).toEqual([]);
  return responses.looks;
}

/** Counts the lookups of judging. */
function looksOfJudging(check: Check, nodes: number): number {
  const { ctx, record } = runsOf(check)(nodes);
  const responses = counting(record.observations);
  const look = responses.currentView();
  const fresh = { ...ctx };
  for (const testCase of check.cells(ctx)) judged(check, testCase, fresh, look);
  return responses.looks;
}

/** A new check may need a declaration that this cluster lacks. */
const checks = allChecks.filter((check) => isRecorded(check) || check.notApplicable(contextOf(healthy(), labOf(6).cluster)) === undefined);

test('further nodes pass as the recorded ones do, so the work of a whole run is counted', () => {
  expect(checks.filter(isRecorded).flatMap((check) => oddities(runsOf(check)(6)))).toEqual([]);
});

/* Every check must stay usable with hundreds of nodes. Twice the nodes give twice the tests, and may take twice the lookups. */
describe.each(checks.map((check) => [check.id, check] as const))('twice the nodes for %s', (_id, check) => {
  test('take no more than twice the work to probe', () => {
    expect(looksOfSending(check, 12)).toBeLessThanOrEqual(looksOfSending(check, 6) * 2.1);
  });

  test('take no more than twice the work to judge', () => {
    expect(looksOfJudging(check, 12)).toBeLessThanOrEqual(looksOfJudging(check, 6) * 2.1);
  });
});
