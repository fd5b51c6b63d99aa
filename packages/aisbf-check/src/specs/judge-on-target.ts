import type { Judging } from '../engine/judging.js';
import type { Destination } from '../model/probe-request.js';
import type { Assertion, SpecStep } from '../model/spec.js';
import { type CallResult, type Compared, locatedAt, type SpecResult, warningsAt, withEvaluation, withWarnings } from './call-result.js';
import { judgeCall } from './judge-call.js';
import { compareWithRows } from './same-as-rows.js';
import { type CallFor, compareWithNodes } from './same-on-all-nodes.js';
import type { StepCall } from './step-call.js';
import { withUnmetExpectations } from './unmet-expectations.js';
import { fillExpression } from './variables.js';

/** Returns undefined for an expectation that the response alone decides. */
function* compare(
  assertion: Assertion,
  callResult: CallResult,
  call: StepCall,
  callFor: CallFor,
): Judging<Compared | SpecResult | undefined> {
  if (assertion.kind === 'sameOnAllNodes') return yield* compareWithNodes(callResult, call, callFor, assertion.expression);
  if (assertion.kind !== 'sameAsRows') return undefined;
  const expression = fillExpression(assertion.expression, call.variables);
  const { statement, at } = assertion;
  const query: SpecStep = { action: { kind: 'sql', statement }, effect: 'read', on: 'same', expect: [], captures: [], at };
  return yield* compareWithRows(callResult, call, query, expression);
}

/** The first problem decides, but a timestamp must not hide another difference. */
function decisiveAmong([first, ...others]: readonly SpecResult[]): SpecResult | undefined {
  if (!first?.data.differsOnlyInTime) return first;
  const otherFailure = others.find(({ status, data }) => status === 'fail' && !data.differsOnlyInTime);
  return otherFailure ?? first;
}

function* withComparisons(callResult: CallResult, call: StepCall, callFor: CallFor): Judging<CallResult> {
  const { spec, step } = call;
  let { result, comparedWith } = callResult;
  const problems: SpecResult[] = [];
  for (const assertion of step.expect) {
    const compared = yield* compare(assertion, callResult, call, callFor);
    if (compared === undefined) continue;
    if ('status' in compared) {
      problems.push(compared);
      continue;
    }
    const { evaluation, evidence = [] } = compared;
    comparedWith = compared.comparedWith;
    result = { ...result, evidence: [...result.evidence, ...evidence] };
    if (evaluation.kind !== 'met') problems.push(locatedAt(withEvaluation(result, evaluation, 'differs'), spec, assertion.at));
    result = withWarnings(result, warningsAt(evaluation, assertion.at));
  }
  const decisive = result.status === 'fail' ? result : (decisiveAmong(problems) ?? result);
  return { ...callResult, result: withUnmetExpectations(decisive, spec, step, problems), comparedWith };
}

/** Sends one step to one target, and evaluates all of its expectations. */
export function* judgeOnTarget(to: Destination, callFor: CallFor): Judging<CallResult> {
  const call = callFor(to);
  const callResult = yield* judgeCall(call);
  // A response that fails another expectation is still compared if that costs only reads, because a baseline may tolerate that failure.
  const isComparable =
    callResult.result.data.unmetExpectations !== undefined && call.step.effect === 'read' && call.step.withinMs === undefined;
  return callResult.result.status === 'pass' || isComparable ? yield* withComparisons(callResult, call, callFor) : callResult;
}
