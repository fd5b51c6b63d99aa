import { omit, partition, uniq } from 'es-toolkit';
import { maxMemberCost, usualMemberCost } from '../engine/chat/member-cost.js';
import { testsMembers, untestedTurns, withInnerProviders, withMemberTests } from '../engine/chat/member-tests.js';
import type { TurnTaker } from '../engine/chat/turns.js';
import type { CheckContext, CostPart } from '../engine/check.js';
import type { Judging } from '../engine/judging.js';
import { nodesReachedThrough } from '../engine/nodes.js';
import { providerRoutingKind } from '../engine/probes/chat.js';
import { toNode } from '../engine/probes/http.js';
import { unknown } from '../engine/results.js';
import { type SpecCall, specCalls } from '../engine/spec-calls.js';
import { isJsonObject } from '../model/json-value.js';
import { memberName, type WhyUntested } from '../model/member-result.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { memoizePerObject } from '../model/once.js';
import type { ChatAction, Expected, Spec, SpecStep } from '../model/spec.js';
import { type SpecResult, withWarnings } from './call-result.js';
import { allStepsOf } from './permissions.js';
import { runAttempt, runTest } from './run-test.js';
import { callerOf } from './send/route-members.js';
import type { SpecTest } from './step-call.js';
import { specTargets, stepTargets } from './targets.js';

type Kinds = readonly Expected['kind'][];

/** These say nothing about a member. */
const NOT_OF_MEMBER: Kinds = ['servedBy', 'sameOnAllNodes', 'header', 'maxFirstTokenMs'];
/** These see the whole response, to which a route adds fields, and which has another form in a stream. */
const OF_WHOLE_RESPONSE: Kinds = ['body', 'json', 'schema', 'shippedSchema'];

const routeCallsBySpec = memoizePerObject((cluster: CheckContext['cluster']) => {
  const bySpec = new Map<Spec, readonly SpecCall[]>();
  const calls = specCalls(cluster).filter(({ isChat, model }) => isChat && providerRoutingKind(model) !== 'direct');
  for (const call of calls) bySpec.set(call.spec, [...(bySpec.get(call.spec) ?? []), call]);
  return bySpec;
});

/** A drill sends its chats only as an application does. */
const routeCallsOf = ({ ctx, spec }: SpecTest): readonly SpecCall[] =>
  testsMembers(ctx) && spec.isUnguarded !== true ? (routeCallsBySpec(ctx.cluster).get(spec) ?? []) : [];

const onlyCallOf = (test: SpecTest): SpecCall | undefined => (allStepsOf(test.spec).length === 1 ? routeCallsOf(test)[0] : undefined);

/** A chat may also be written as a request. */
function chatOf({ action }: SpecStep): Omit<ChatAction, 'model'> {
  if (action.kind === 'chat') return omit(action, ['allowsCache', 'isModelLogged', 'modelInBody', 'path']);
  if (action.kind !== 'request') return { kind: 'chat', fields: {} };
  const fields = action.body?.kind === 'json' && isJsonObject(action.body.value) ? action.body.value : {};
  return { kind: 'chat', fields, ...omitUndefined({ headers: action.headers }) };
}

/** One failed stream starts a cooldown, so a member gets none. */
function stepForMember({ step, isStream }: SpecCall, member: TurnTaker): SpecStep {
  const chat = chatOf(step);
  const dropped = isStream ? [...NOT_OF_MEMBER, ...OF_WHOLE_RESPONSE] : NOT_OF_MEMBER;
  const kept = step.expect.filter(({ kind }) => !dropped.includes(kind));
  // The first unmet expectation decides, and a token count may prove nothing.
  const [tokenLimits, others] = partition(kept, ({ kind }) => kind === 'maxTokens');
  const limit = omitUndefined({ max_tokens: chat.fields['max_tokens'] ?? member.maxTokens });
  return {
    ...omit(step, ['withinMs']),
    action: { ...chat, model: memberName(member), fields: { ...omit(chat.fields, ['model', 'stream', 'stream_options']), ...limit } },
    expect: [...others, ...tokenLimits],
  };
}

const missed = ({ expect }: SpecStep, { status, data }: SpecResult, kinds: Kinds): boolean =>
  status === 'fail' && expect.some(({ kind, at }) => kinds.includes(kind) && at.line === data.line && at.column === data.column);

/** Returns why the result of a direct chat does not hold for the route, if it does not. */
function whyNotComparable({ step, isStream }: SpecCall, result: SpecResult): WhyUntested | undefined {
  // The rotation may limit the length of this member's replies.
  if (missed(step, result, ['maxTokens']) && chatOf(step).fields['max_tokens'] == null) return 'route-settings';
  const needsStream = (expected: Expected): boolean =>
    expected.kind === 'maxFirstTokenMs' ? (result.data.latencyMs ?? 0) > expected.limit : OF_WHOLE_RESPONSE.includes(expected.kind);
  return isStream && result.status === 'pass' && step.expect.some(needsStream) ? 'stream' : undefined;
}

function* sendToMember(test: SpecTest, call: SpecCall, node: string, member: TurnTaker, attempt: number): Judging<SpecResult> {
  const spec = { ...test.spec, steps: [stepForMember(call, member)] };
  const { result } = yield* runAttempt({ ...test, spec, origin: toNode(node) }, attempt);
  const whyUntested = whyNotComparable(call, result);
  return whyUntested === undefined ? result : unknown('inconclusive', result.reason, result.evidence, { whyUntested });
}

function* withUntestedSteps(test: SpecTest, passed: SpecResult): Judging<SpecResult> {
  const { ctx, identity, origin } = test;
  for (const { step, model } of routeCallsOf(test)) {
    const [to = origin] = stepTargets(ctx, step, origin);
    const data = yield* untestedTurns(ctx, { model, identity: callerOf({ ctx, identity: step.as ?? identity }), to }, 'several-steps');
    if (data.whyUntested !== undefined) return { ...passed, data: { ...passed.data, ...data } };
  }
  return passed;
}

/** Runs a test. If its only chat passes through a rotation, each member that takes turns must pass it too. */
export function* runTestWithMembers(test: SpecTest): Judging<SpecResult> {
  const { ctx, spec, identity, origin } = test;
  const result = yield* runTest(test);
  const call = onlyCallOf(test);
  if (call === undefined) return result.status === 'pass' ? yield* withUntestedSteps(test, result) : result;
  const route = { model: call.model, identity: callerOf({ ctx, identity: call.step.as ?? identity }), to: origin };
  if (result.status !== 'pass') return yield* withInnerProviders(ctx, route, result);
  const withMembers = yield* withMemberTests<SpecResult>(
    ctx,
    {
      ...route,
      nodes: uniq(specTargets(ctx, spec).flatMap((to) => nodesReachedThrough(ctx, to))),
      passes: spec.passes,
      send: (node, member, attempt) => sendToMember(test, call, node, member, attempt),
    },
    result,
  );
  return withWarnings(withMembers, result.data.warnings ?? []);
}

const nameOf = ({ spec, identity }: SpecTest): string => `spec ${spec.name} as ${identity}`;

export function maxCostOfMembers(test: SpecTest): readonly CostPart[] {
  const step = onlyCallOf(test)?.step;
  if (step === undefined) return [];
  const repeatsIfLate = step.expect.some(({ kind }) => kind === 'maxLatencyMs') ? 1 : 0;
  return maxMemberCost(test.ctx, nameOf(test), test.origin, (test.spec.passes?.attempts ?? 1) + repeatsIfLate);
}

export const usualCostOfMembers = (test: SpecTest): readonly CostPart[] =>
  onlyCallOf(test) === undefined ? [] : usualMemberCost(nameOf(test), test.spec.passes?.needed ?? 1);
