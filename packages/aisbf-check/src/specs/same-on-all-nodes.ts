import { differenceBy, isEqual } from 'es-toolkit';
import { jsonIn } from '../contracts/captured-value.js';
import type { CheckContext } from '../engine/check.js';
import { type Comparison, compareValues } from '../engine/compare-values.js';
import { applyExpression } from '../engine/jmespath.js';
import { toJson } from '../engine/json.js';
import { type Judging, together } from '../engine/judging.js';
import { absenceOf } from '../engine/missing-fields.js';
import { sharedAcrossCases } from '../engine/shared.js';
import { memoizePerObject } from '../model/once.js';
import type { Destination } from '../model/probe-request.js';
import { selectionName } from '../model/spec.js';
import type { Json } from '../model/test-result.js';
import { comparedValueName } from './before-redaction.js';
import type { CallResult, Compared } from './call-result.js';
import {
  describeDifferences,
  differencesBetween,
  expressionWithout,
  isTimestamp,
  type PathDifference,
  pathText,
} from './differing-paths.js';
import { allOf, type Evaluation, MET, type Mismatch, metWithWarning, mismatch, undecided } from './expect/mismatch.js';
import { describeNonJson } from './expect/response-assertions.js';
import { isQuotedInFull, lengthOf, quote } from './expect/values.js';
import { judgeCall } from './judge-call.js';
import type { StepCall } from './step-call.js';
import { comparedNodes, spansNodes } from './targets.js';
import { fillExpression } from './variables.js';

export type CallFor = (to: Destination) => StepCall;

const MAX_LISTED = 3;

const listNodes = (nodes: readonly string[]): string =>
  nodes.length <= MAX_LISTED ? nodes.join(', ') : `${nodes.slice(0, MAX_LISTED).join(', ')} and ${nodes.length - MAX_LISTED} more`;

export function valueIn({ response, captured }: CallResult, expression: string): Json {
  const beforeRedaction = captured?.[comparedValueName(expression)];
  if (beforeRedaction !== undefined) return beforeRedaction;
  const projection = response && applyExpression(expression, jsonIn(response));
  return projection !== undefined && 'value' in projection ? projection.value : null;
}

const hasJson = ({ response }: CallResult): boolean => response !== undefined && jsonIn(response) !== undefined;

/** Returns a mismatch if an expression selects nothing that could be compared. */
export function lackOfValue(callResult: CallResult, expression: string): Mismatch | undefined {
  const { response } = callResult;
  const expected = `a value of ${selectionName(expression)} to compare`;
  if (response !== undefined && !hasJson(callResult)) return mismatch(expected, describeNonJson(response));
  const absence = response && absenceOf(expression, toJson(jsonIn(response)));
  return valueIn(callResult, expression) === null || absence?.isMisspelt ? mismatch(expected, absence?.text ?? 'none') : undefined;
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
        return hasValue && hasJson(callResult) ? [{ node, value: valueIn(callResult, expression) }] : [];
      }),
    );
    return compareValues(values.flat(), values.length);
  },
);

/** All nodes agree on what none of them has. */
function evaluateSharedValue(value: Json, expression: string, callResult: CallResult, { spec, step }: StepCall): Evaluation {
  const lack = lackOfValue(callResult, expression);
  if (lack !== undefined) return lack;
  const absence = callResult.response && absenceOf(expression, toJson(jsonIn(callResult.response)));
  if (absence !== undefined)
    return metWithWarning(
      `${expression} finds ${absence.text}, so the nodes agree on nothing there. If absence is meant, test it under json with exists: false`,
    );
  // An empty value is meant if the step also says what the body must be like.
  const describesBody = step.expect.some(({ kind }) => kind === 'json' || kind === 'schema' || kind === 'shippedSchema');
  if (lengthOf(value) !== 0 || describesBody) return MET;
  const key = spec.itemId === undefined ? 'json' : 'value';
  return metWithWarning(
    `${selectionName(expression)} is ${quote(value)} on all nodes, so there is nothing to compare. If that is meant, say so under ${key}`,
  );
}

type Group = Comparison['groups'][number];

/** All tests of a spec share one comparison, and the values may be long. */
const differencesOfGroups = memoizePerObject(({ groups: [largest, ...others] }: Comparison) =>
  others.map(({ nodes, value }) => ({ nodes, differences: differencesBetween(largest?.value, value) })),
);

const differencesAmongNodes = (comparison: Comparison): readonly PathDifference[] =>
  differencesOfGroups(comparison).flatMap(({ differences }) => differences);

/** A group of nodes is named only if it differs at a further path. */
function describeGroups(largest: Group, comparison: Comparison): string {
  const listed = comparison.groups.slice(0, MAX_LISTED);
  const differAsWhole = differencesAmongNodes(comparison).every(({ path }) => path.length === 0);
  if (differAsWhole && listed.every(({ value }) => isQuotedInFull(value)))
    return listed.map(({ value, nodes }) => `${quote(value)} on ${listNodes(nodes)}`).join('; ');
  let shown: readonly PathDifference[] = [];
  const texts: string[] = [];
  for (const { nodes, differences } of differencesOfGroups(comparison)) {
    const further = differenceBy(differences, shown, pathText);
    if (further.length > 0) texts.push(`${describeDifferences(further)} (${listNodes(largest.nodes)} -> ${listNodes(nodes)})`);
    shown = [...shown, ...further];
  }
  return texts.slice(0, MAX_LISTED).join('; ');
}

/** The advice covers the differences of all nodes, so that one change mends every test of the spec. */
function adviceOn(template: string, value: Json, comparison: Comparison, { spec }: StepCall): string {
  const valuesOfNodes = comparison.groups.map((group) => group.value);
  const differences = [...differencesAmongNodes(comparison), ...differencesBetween(valuesOfNodes[0], value)];
  const expression = expressionWithout(template, differences, [value, ...valuesOfNodes]);
  const key = spec.itemId === undefined ? 'sameOnAllNodes' : 'project';
  return expression === undefined ? '' : `; if that may differ, write ${key}: ${JSON.stringify(expression)}`;
}

function evaluateAgreement(callResult: CallResult, template: string, comparison: Comparison, call: StepCall): Evaluation {
  const expression = fillExpression(template, call.variables);
  const value = valueIn(callResult, expression);
  if (!hasJson(callResult)) return evaluateSharedValue(value, expression, callResult, call);
  const { asked, answered, groups } = comparison;
  const [largestGroup] = groups;
  const lacksSecondValue = answered < 2 && asked > 1;
  if (largestGroup === undefined || lacksSecondValue)
    return undecided('no other node gave a value to compare with', 'nobody-to-compare-with');
  if (groups.length === 1 && isEqual(value, largestGroup.value)) return evaluateSharedValue(value, expression, callResult, call);
  const hasMajority = largestGroup.nodes.length * 2 > answered;
  if (hasMajority && isEqual(value, largestGroup.value)) return MET;
  const differences = differencesBetween(largestGroup.value, value);
  const advice = adviceOn(template, value, comparison, call);
  if (!hasMajority) {
    return {
      ...mismatch(`${selectionName(expression)} to be the same on all nodes`, `${describeGroups(largestGroup, comparison)}${advice}`),
      differsOnlyInTime: [...differences, ...differencesAmongNodes(comparison)].every(isTimestamp),
    };
  }
  const expected = `${selectionName(expression)} to be the same as on ${listNodes(largestGroup.nodes)}`;
  return {
    ...mismatch(expected, `${describeDifferences(differences)}${advice}`),
    diff: { expected: largestGroup.value, received: value },
    differsOnlyInTime: differences.every(isTimestamp),
  };
}

/** A node that differs fails only its own test, so it goes unnoticed if it has none. */
function evaluateCoverage({ ctx, spec, step }: StepCall, { asked }: Comparison): Evaluation {
  if (asked === 1) return metWithWarning('sameOnAllNodes has only one node to compare; run the spec on two nodes or more');
  return spansNodes(ctx, spec, step)
    ? MET
    : metWithWarning('"on" leaves at most one node, so sameOnAllNodes misses another node that differs; remove "on", or name more nodes');
}

export function* compareWithNodes(callResult: CallResult, call: StepCall, callFor: CallFor, template: string): Judging<Compared> {
  const expression = fillExpression(template, call.variables);
  const nodes = yield* comparisonOf(call.ctx, { call, callFor, expression });
  const evaluation = allOf([evaluateAgreement(callResult, template, nodes, call), evaluateCoverage(call, nodes)]);
  return { evaluation, comparedWith: { nodes } };
}
