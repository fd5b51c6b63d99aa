import { describe, expect, test } from 'vitest';
import { context } from '../../testing/checks/context.js';
import { isRecorded, labOf } from '../../testing/stored/other-sizes.js';
import { healthy } from '../../testing/stored/records.js';
import { contextOf, oddities, type Rerun, rerun } from '../../testing/stored/rerun.js';
import type { Cost } from '../engine/check.js';
import { PROBE_REVISION } from '../engine/recorded-choices.js';
import { maxPollsWithin } from '../engine/retries.js';
import { caseId } from '../model/case-id.js';
import type { ConvergenceRequest, ProbeRequest, Step } from '../model/probe-request.js';
import { planRun, type Selection } from '../runner/plan.js';
import { revocation } from './audit/revocation/check.js';
import { allChecks } from './registry.js';
import { routeMatrix } from './verify/route-matrix/check.js';
import { sharedCache } from './verify/shared-cache/check.js';

const recorded = allChecks.filter(isRecorded);

/** Chats that a provider has to complete: a prompt that is repeated is served from the cache. */
const completionsIn = ({ responses }: Rerun): number =>
  new Set(
    [...responses.all()].flatMap(({ question }) =>
      question.kind === 'http' && question.chat !== undefined ? [JSON.stringify(question.body)] : [],
    ),
  ).size;

const statementsIn = (steps: readonly Step[], verb: string): number =>
  steps.filter((step) => step.kind === 'sql' && step.sql.startsWith(verb)).length;

describe('a healthy cluster', () => {
  test('was recorded with the probes that a run sends today', () => {
    expect(healthy().started.probes, 'Please run `npm run update -- healthy-record`').toBe(PROBE_REVISION);
  });

  test('has a response to every request that the checks send today', () => {
    const stored = new Set(healthy().observations.map(({ question }) => question.key));
    const missing = [...rerun().responses.all()].map(({ question }) => question.key).filter((key) => !stored.has(key));
    expect(missing, 'Please follow "Change a probe" in docs/internals/extending.md').toEqual([]);
  });

  test('passes every test case as it was recorded', () => {
    expect(oddities(rerun({ checks: recorded }))).toEqual([]);
  });

  test.each([1, 2, 3])('with %i nodes every test case passes, and rows that are inserted are deleted', (count) => {
    const run = rerun({ checks: recorded, ...labOf(count) });
    expect(oddities(run)).toEqual([]);
    expect(run.results.size).toBeGreaterThan(20);
    const inserting = run.sent
      .filter((one) => one.kind === 'bracket' || one.kind === 'convergence')
      .filter((one) => {
        const changes = one.kind === 'convergence' ? one.changes.map(({ make }) => make) : [];
        return statementsIn([...one.setup, ...changes], 'INSERT') > 0;
      });
    expect(inserting.length).toBeGreaterThan(0);
    for (const { key, teardown } of inserting) expect(statementsIn(teardown, 'DELETE'), key).toBeGreaterThan(0);
  });

  test('route-matrix and shared-cache share one completion', () => {
    const alone = rerun({ checks: [routeMatrix] }).sent.filter((request) => request.kind === 'http' && request.chat !== undefined);
    expect(completionsIn(rerun({ checks: [routeMatrix, sharedCache] }))).toBe(alone.length);
  });

  const ctx = contextOf(healthy(), labOf(3).cluster);
  const applicable = allChecks.filter((one) => one.notApplicable(ctx) === undefined);

  function expectWithin(run: Rerun, { completions, requests }: Cost, id: string): void {
    expect.soft(completionsIn(run), id).toBeLessThanOrEqual(completions);
    expect.soft(mostRequests(run.sent), id).toBeLessThanOrEqual(requests);
  }

  // Without the responses from release detection, a check has to send every probe that it reads.
  const record = { ...healthy(), observations: healthy().observations.map((one) => ({ ...one, round: one.round + 1 })) };

  test('the requests stay within the upper bound of every test case', () => {
    for (const check of applicable)
      for (const testCase of check.cells(ctx))
        expectWithin(
          rerun({ record, checks: [{ ...check, cells: () => [testCase] }], ...labOf(3) }),
          check.worstCase(testCase, ctx),
          caseId(testCase),
        );
  });

  test.each([undefined, 'aisbf-1', 'aisbf-3'])('every check stays within its plan, for all nodes or one (%s)', (node) => {
    const selection = node === undefined ? {} : { node: [node] };
    for (const check of applicable) {
      const { worstCase } = planRun([check], ctx, selection, (text) => expect.unreachable(text));
      expectWithin(rerun({ record, checks: [check], selection, ...labOf(3) }), worstCase, check.id);
    }
  });
});

test('plans shared requests once, however many test cases need them', () => {
  const ctx = context();
  const requests = (selection?: Selection): number =>
    planRun([revocation], ctx, selection, (text) => expect.unreachable(text)).costs.reduce((sum, cost) => sum + cost.requests, 0);
  const [testCase] = revocation.cells(ctx);
  expect(requests()).toBe(testCase === undefined ? 0 : revocation.worstCase(testCase, ctx).requests);
  expect(requests({ node: ['n2'] })).toBe(requests());
});

/** Returns the maximum number of requests for these probes. A convergence probe polls until its time is up. */
function mostRequests(sent: readonly ProbeRequest[]): number {
  return sent.reduce((sum, request) => sum + (request.kind === 'convergence' ? mostOf(request) : 1), 0);
}

function mostOf({ setup, changes, teardown, afterwards }: ConvergenceRequest): number {
  const sent = (steps: readonly Step[]): number => steps.filter(({ kind }) => kind === 'http').length;
  const watched = changes.flatMap(({ watchers, withinMs }) =>
    watchers.map(({ first = [], ask: send }) => (first.length + sent([send])) * maxPollsWithin(withinMs)),
  );
  return sent([...setup, ...changes.map(({ make }) => make), ...teardown, ...afterwards]) + watched.reduce((all, one) => all + one, 0);
}
