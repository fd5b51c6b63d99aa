import { isEqual } from 'es-toolkit';
import { jsonIn } from '../contracts/captured-value.js';
import type { CheckContext } from '../engine/check.js';
import { type Comparison, compareValues } from '../engine/compare-values.js';
import { applyExpression } from '../engine/jmespath.js';
import { toJson } from '../engine/json.js';
import { type Judging, together } from '../engine/judging.js';
import { absenceOf } from '../engine/missing-fields.js';
import { sharedAcrossCases } from '../engine/shared.js';
import { structuralDiff } from '../engine/structural-diff.js';
import type { Destination } from '../model/probe-request.js';
import { type SpecStep, selectionName } from '../model/spec.js';
import type { Json } from '../model/test-result.js';
import { comparedValueName } from './before-redaction.js';
import { type CallResult, locatedAt, type SpecResult, warningsAt, withEvaluation, withWarnings } from './call-result.js';
import { allOf, type Evaluation, MET, metWithWarning, mismatch, undecided } from './expect/mismatch.js';
import { lengthOf, quote } from './expect/values.js';
import { judgeCall } from './judge-call.js';
import type { StepCall } from './step-call.js';
import { comparedNodes, spansNodes } from './targets.js';
import { withUnmetExpectations } from './unmet-expectations.js';
import { fillExpression } from './variables.js';

export type CallFor = (to: Destination) => StepCall;

const MAX_LISTED = 3;

const listNodes = (nodes: readonly string[]): string =>
  nodes.length <= MAX_LISTED ? nodes.join(', ') : `${nodes.slice(0, MAX_LISTED).join(', ')} and ${nodes.length - MAX_LISTED} more`;

function valueIn({ response, captured }: CallResult, expression: string): Json {
  const beforeRedaction = captured?.[comparedValueName(expression)];
  if (beforeRedaction !== undefined) return beforeRedaction;
  const projection = response && applyExpression(expression, jsonIn(response));
  return projection !== undefined && 'value' in projection ? projection.value : null;
}

interface ComparedStep {
  readonly call: StepCall;
  readonly callFor: CallFor;
  readonly expression: string;
}

/** Each node has a test of its own, and all these tests share one comparison. */
const comparisonOf = sharedAcrossCases(
  ({ call, expression }: ComparedStep) => JSON.stringify([call.id, call.identity, expression]),
  function* (ctx: CheckContext, { call, callFor, expression }): Judging<Comparison> {
    const values = yield* together(
      comparedNodes(ctx, call.spec).map(function* (node) {
        const callResult = yield* judgeCall({ ...callFor({ kind: 'node', id: node }), pauseMs: undefined });
        // A node that returns an error is excluded from the comparison. That node's own test reports the error.
        const { result } = callResult;
        const hasValue = result.status === 'pass' || result.code === 'too-slow' || result.data.status === 200;
        return hasValue ? [{ node, value: valueIn(callResult, expression) }] : [];
      }),
    );
    return compareValues(values.flat(), values.length);
  },
);

/** All nodes agree on what none of them has. */
function evaluateSharedValue(value: Json, expression: string, { response }: CallResult, { expect }: SpecStep): Evaluation {
  const absence = response && absenceOf(expression, toJson(jsonIn(response)));
  if (value === null || absence?.isMisspelt) return mismatch(`a value of ${selectionName(expression)} to compare`, absence?.text ?? 'none');
  if (absence !== undefined)
    return metWithWarning(
      `${expression} finds ${absence.text}, so the nodes agree on nothing there. If absence is meant, test it under json with exists: false`,
    );
  // An empty value is meant if the step also says what the body must be like.
  const describesBody = expect.some(({ kind }) => kind === 'json' || kind === 'schema' || kind === 'shippedSchema');
  if (lengthOf(value) !== 0 || describesBody) return MET;
  return metWithWarning(
    `${selectionName(expression)} is ${quote(value)} on all nodes, so there is nothing to compare. If that is meant, say so under json`,
  );
}

function evaluateAgreement(callResult: CallResult, expression: string, comparison: Comparison, step: SpecStep): Evaluation {
  const value = valueIn(callResult, expression);
  const { asked, answered, groups } = comparison;
  const [largestGroup] = groups;
  const lacksSecondValue = answered < 2 && asked > 1;
  if (largestGroup === undefined || lacksSecondValue)
    return undecided('no other node gave a value to compare with', 'nobody-to-compare-with');
  if (groups.length === 1 && isEqual(value, largestGroup.value)) return evaluateSharedValue(value, expression, callResult, step);
  const hasMajority = largestGroup.nodes.length * 2 > answered;
  if (!hasMajority) {
    const values = groups.slice(0, MAX_LISTED).map((group) => `${quote(group.value)} on ${listNodes(group.nodes)}`);
    return mismatch(`${selectionName(expression)} to be the same on all nodes`, values.join('; '));
  }
  if (isEqual(value, largestGroup.value)) return MET;
  const differences = mismatch(
    `${selectionName(expression)} to be the same as on ${listNodes(largestGroup.nodes)}`,
    structuralDiff(largestGroup.value, value).join('; '),
  );
  return { ...differences, diff: { expected: largestGroup.value, received: value } };
}

/** A node that differs fails only its own test, so it goes unnoticed if it has none. */
function evaluateCoverage({ ctx, spec, step }: StepCall, { asked }: Comparison): Evaluation {
  if (asked === 1) return metWithWarning('sameOnAllNodes has only one node to compare; run the spec on two nodes or more');
  return spansNodes(ctx, spec, step)
    ? MET
    : metWithWarning('"on" leaves at most one node, so sameOnAllNodes misses another node that differs; remove "on", or name more nodes');
}

function* judgeAgreement(callResult: CallResult, call: StepCall, callFor: CallFor): Judging<SpecResult> {
  let { result } = callResult;
  const problems: SpecResult[] = [];
  for (const assertion of call.step.expect) {
    if (assertion.kind !== 'sameOnAllNodes') continue;
    const expression = fillExpression(assertion.expression, call.variables);
    const comparison = yield* comparisonOf(call.ctx, { call, callFor, expression });
    const evaluation = allOf([evaluateAgreement(callResult, expression, comparison, call.step), evaluateCoverage(call, comparison)]);
    if (evaluation.kind !== 'met') problems.push(locatedAt(withEvaluation(result, evaluation, 'differs'), call.spec, assertion.at));
    result = withWarnings(result, warningsAt(evaluation, assertion.at));
  }
  return withUnmetExpectations(result.status === 'fail' ? result : (problems[0] ?? result), call.spec, call.step, problems);
}

export function* judgeOnTarget(to: Destination, callFor: CallFor): Judging<CallResult> {
  const call = callFor(to);
  const callResult = yield* judgeCall(call);
  // A response that fails another expectation is still compared if that costs only reads, because a baseline may tolerate that failure.
  const isComparable =
    callResult.result.data.unmetExpectations !== undefined && call.step.effect === 'read' && call.step.withinMs === undefined;
  if (callResult.result.status !== 'pass' && !isComparable) return callResult;
  const result = yield* judgeAgreement(callResult, call, callFor);
  return { ...callResult, result };
}
