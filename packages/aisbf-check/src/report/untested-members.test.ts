import { expect, it } from 'vitest';
import { viewOf } from '../../testing/report/a-view.js';
import { fail, pass } from '../engine/results.js';
import type { JudgedCase } from '../judge/run-view.js';
import { caseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import { remarkOnUntestedMembers } from './untested-members.js';

function remarksOn(...results: readonly TestResult[]): readonly string[] {
  const tests = results.map((result, index): JudgedCase => {
    const test = { check: 'specs', part: `spec ${index}` };
    return { id: caseId(test), test, factors: {}, result };
  });
  return remarkOnUntestedMembers(viewOf(tests));
}

const untested = (whyUntested: string, untestedRoute = 'rotation/a') =>
  pass('', [], { whyUntested, untestedRoute, untestedMembers: ['beta/m'] });

it('a run that tested every member, or whose test failed, gets no remark', () => {
  expect(remarksOn(pass('', [], { rightMembers: ['beta/m'] }), fail('differs', '', [], { whyUntested: 'budget' }))).toEqual([]);
});

it('one remark gives every route and reason', () => {
  expect(remarksOn(untested('budget'), untested('budget'), untested('refused', 'rotation/b'))).toEqual([
    'members of rotation/a and rotation/b take turns, and this run could not test each: the budget was used up; a node refused the direct chat to beta/m',
  ]);
});

it('without a global token, the remark does not claim that members take turns', () => {
  expect(remarksOn(untested('no-global-token'))).toEqual([
    'it is unknown whether members of rotation/a take turns: only a global token can list them',
  ]);
});
