import { omit, partition } from 'es-toolkit';
import type { Cluster, Identity } from '../cluster-file/cluster.js';
import { chatTimeouts } from '../cluster-file/timeouts.js';
import type { TurnTaker } from '../engine/chat/turns.js';
import type { CheckContext } from '../engine/check.js';
import type { Judging } from '../engine/judging.js';
import { modelName } from '../engine/probes/chat.js';
import { toNode } from '../engine/probes/http.js';
import { unknown } from '../engine/results.js';
import type { SpecCall } from '../engine/spec-calls.js';
import { isJsonObject } from '../model/json-value.js';
import { memberName, type WhyUntested } from '../model/member-result.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { type ChatAction, type Expected, NOBODY, type SpecStep } from '../model/spec.js';
import { predatesRevision } from '../record/probe-revision.js';
import type { SpecResult } from './call-result.js';
import { runAttempt } from './run-test.js';
import type { SpecTest } from './step-call.js';
import { timeoutOf } from './step-timeout.js';

// Turns the chats of a spec into direct chats with one member of their route.

type Kinds = readonly Expected['kind'][];

/** These say nothing about a member. */
const NOT_OF_MEMBER: Kinds = ['servedBy', 'sameOnAllNodes', 'header', 'maxFirstTokenMs'];
/** These see the whole response, to which a route adds fields, and which has another form in a stream. */
const OF_WHOLE_RESPONSE: Kinds = ['body', 'json', 'schema', 'shippedSchema'];

/** A chat may also be written as a request. */
export function chatOf({ action }: SpecStep): Omit<ChatAction, 'model'> {
  if (action.kind === 'chat') return omit(action, ['allowsCache', 'isModelLogged', 'modelInBody', 'path']);
  if (action.kind !== 'request') return { kind: 'chat', fields: {} };
  const fields = action.body?.kind === 'json' && isJsonObject(action.body.value) ? action.body.value : {};
  return { kind: 'chat', fields, ...omitUndefined({ headers: action.headers }) };
}

/** Without streaming, the headers arrive only with the whole reply. So they get the time that the whole stream has. */
function timeoutInPlaceOfStream({ limits }: Cluster, step: SpecStep): number | undefined {
  const { headersTimeoutMs, requestTimeoutMs } = chatTimeouts(limits, []);
  return timeoutOf(limits, step) ?? (requestTimeoutMs.ms > headersTimeoutMs.ms ? requestTimeoutMs.ms : undefined);
}

/** One failed stream starts a cooldown, so a member gets none. */
function stepForMember(ctx: CheckContext, { step, isStream }: SpecCall, member: TurnTaker): SpecStep {
  const chat = chatOf(step);
  const dropped = isStream ? [...NOT_OF_MEMBER, ...OF_WHOLE_RESPONSE] : NOT_OF_MEMBER;
  const kept = step.expect.filter(({ kind }) => !dropped.includes(kind));
  // The first unmet expectation decides, and a token count may prove nothing.
  const [tokenLimits, others] = partition(kept, ({ kind }) => kind === 'maxTokens');
  const limit = omitUndefined({ max_tokens: chat.fields['max_tokens'] ?? member.maxTokens });
  return {
    ...omit(step, ['withinMs']),
    ...(!predatesRevision(ctx, 12) && { on: 'same' }),
    ...(isStream && omitUndefined({ timeoutMs: timeoutInPlaceOfStream(ctx.cluster, step) })),
    action: { ...chat, model: memberName(member), fields: { ...omit(chat.fields, ['model', 'stream', 'stream_options']), ...limit } },
    expect: [...others, ...tokenLimits].map((expected) => (isStream ? { ...expected, isForStream: true } : expected)),
  };
}

/** Returns the step as a chat on the nodes' usual path. The step's own path may be one that only the balancer serves. */
export function onUsualPath({ step, model }: SpecCall): SpecStep {
  const hasOwnPath = step.action.kind !== 'chat' || step.action.path !== undefined;
  if (!hasOwnPath) return step;
  const chat = chatOf(step);
  return { ...step, action: { ...chat, model: modelName(model), fields: omit(chat.fields, ['model']) } };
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

export const onNode = (test: SpecTest, node: string): SpecTest => ({ ...test, origin: toNode(node) });

export const withSender = (test: SpecTest, { id, kind }: Identity): SpecTest =>
  kind === 'global' && id !== NOBODY ? { ...test, sender: id } : test;

export function withMemberAsModel(test: SpecTest, calls: readonly SpecCall[], member: TurnTaker): SpecTest {
  const steps = test.spec.steps.map((step) => {
    const call = calls.find((one) => one.step === step);
    return call === undefined ? step : stepForMember(test.ctx, call, member);
  });
  return { ...test, spec: { ...test.spec, steps } };
}

export function* sendToMember(test: SpecTest, calls: readonly SpecCall[], member: TurnTaker, attempt: string): Judging<SpecResult> {
  const { result } = yield* runAttempt(withMemberAsModel(test, calls, member), attempt);
  const [whyUntested] = calls.flatMap((call) => whyNotComparable(call, result) ?? []);
  return whyUntested === undefined ? result : unknown('inconclusive', result.reason, result.evidence, { whyUntested });
}
