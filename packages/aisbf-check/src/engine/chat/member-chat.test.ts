import { expect, it } from 'vitest';
import { context } from '../../../testing/checks/context.js';
import { answered } from '../../../testing/checks/outcomes.js';
import { chat, completion, node } from '../../../testing/runner/requests.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { replay } from '../check-driver.js';
import { type Judging, observe } from '../judging.js';
import { fail, pass } from '../results.js';
import { type MemberChat, testMember } from './member-chat.js';
import { resetsAfter } from './member-reset.js';

const MEMBER = {
  provider: 'alpha',
  model: 'm1',
  controlModel: 'm1',
  hasFailed: false,
  isDown: false,
  isInCooldown: false,
  mayRecover: false,
};
const RESULTS: Readonly<Record<string, TestResult>> = {
  right: pass('right', []),
  wrong: fail('unexpected-content', 'wrong'),
  late: fail('too-slow', 'late'),
};

function valueWith<T>(generator: Judging<T>, outcome: Outcome): T {
  const observed = (question: ProbeRequest): Observation => ({ question, outcome, attempt: 1, round: 1, at: '', atMs: 0, durationMs: 1 });
  return replay(generator, { get: () => undefined, all: () => [] }, observed).value;
}

const TWO_OF_THREE = { needed: 2, attempts: 3 };

it.each<[replies: string, outcome: string, passes?: MemberChat<TestResult>['passes']]>([
  ['right', 'right'],
  ['wrong', 'wrong'],
  ['late right', 'right'],
  ['late late', 'wrong'],
  ['late wrong', 'wrong'],
  ['right right', 'right', TWO_OF_THREE],
  ['wrong right right', 'right', TWO_OF_THREE],
  ['right wrong wrong', 'wrong', TWO_OF_THREE],
  ['late late right right', 'right', TWO_OF_THREE],
  ['late late late', 'wrong', TWO_OF_THREE],
])('a member that replies %s is %s', (replies, outcome, passes = undefined) => {
  const left = replies.split(' ');
  const send = function* (_node: string, _member: unknown, attempt: string): Judging<TestResult> {
    yield* observe({ ...chat(node('n1'), 'direct', ['alpha'], Number.parseInt(attempt, 10)), step: {} });
    return RESULTS[left.shift() ?? ''] ?? expect.unreachable('one attempt too many');
  };
  const [identity = expect.unreachable()] = context().cluster.identities;
  const { kind } = valueWith(testMember(context(), { call: 'spec', identity, passes, send }, 'n1', MEMBER), answered(200, completion));
  expect({ kind, left }).toEqual({ kind: outcome, left: [] });
});

it.each([
  [400, 'at once'],
  [401, 'at once'],
  [402, 'at once'],
  [403, 'at once'],
  [404, 'at once'],
  [413, 'at once'],
  [422, 'at once'],
  [429, 'after a witness'],
  [500, 'after a witness'],
  [529, 'after a witness'],
])("a control chat follows a member's status %i %s", (status, when) => {
  const request = {
    ...chat(node('n1'), 'direct', ['alpha']),
    body: { model: 'alpha/m1' },
    chat: { kind: 'direct', providers: ['alpha'], controlModel: 'm1' },
  } as const;
  const resets = valueWith(resetsAfter(context(), request, false), answered(500, { detail: `Error code: ${status} - no` }));
  expect(resets.map(({ needsWitness }) => (needsWitness ? 'after a witness' : 'at once'))).toEqual([when]);
});
