import { isPlainObject } from 'es-toolkit';
import { endedAtTokenLimit } from '../../contracts/completion-details.js';
import { exchangeOf } from '../../contracts/exchange.js';
import { failureText } from '../../model/failure-text.js';
import { isTimeout } from '../../model/lost-connection.js';
import { WHY_UNTESTED, type WhyUntested } from '../../model/member-result.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { toNode } from '../probes/http.js';
import { controlChatOf } from './controls.js';
import type { TurnTaker } from './turns.js';

// Sends the chat of a test directly to one member on one node. Repeating it through the route would reach each member too. But a member
// that fails it there goes into cooldown, whereas one failed direct chat stays below that count.

export type MemberOutcome<R> =
  | { readonly kind: 'right' }
  | { readonly kind: 'wrong'; readonly result: R }
  | { readonly kind: 'error'; readonly error: string }
  | { readonly kind: 'untested'; readonly why: WhyUntested };

export interface MemberChat<R extends TestResult> {
  readonly passes?: { readonly needed: number; readonly attempts: number } | undefined;
  /** Sends and judges one attempt. An inconclusive result may give its reason in `whyUntested`. */
  send(node: string, member: TurnTaker, attempt: number): Judging<R>;
}

/** A run that ends before such a request keeps the result that the route gave. */
export const asMemberTest = (request: HttpRequest): HttpRequest => ({ ...request, testsMember: true, isOptional: true });

/** Marks the chats that a generator yields as tests of a member. Returns its value and the last of them. */
function* withMarkedChats<R>(generator: Judging<R>, { controlModel }: TurnTaker): Judging<{ result: R; chat: HttpRequest | undefined }> {
  let chat: HttpRequest | undefined;
  const mark = (probe: ProbeRequest): ProbeRequest => {
    if (probe.kind !== 'http' || probe.chat === undefined) return probe;
    chat = asMemberTest({ ...probe, chat: { ...probe.chat, controlModel } });
    return chat;
  };
  let step = generator.next();
  while (step.done !== true) step = generator.next(yield step.value.map(mark));
  return { result: step.value, chat };
}

const untested = (why: WhyUntested): MemberOutcome<never> => ({ kind: 'untested', why });

const WHY_BY_WITHHOLDING: Readonly<Record<string, WhyUntested>> = {
  budget: 'budget',
  interrupted: 'time',
  'not-asked': 'time',
  'would-trip-cooldown': 'provider-failed',
};

/** Returns undefined for a response with status 200, which a route would have passed on to the application. */
function outcomeWithoutReply(observation: Observation): MemberOutcome<never> | undefined {
  const { outcome, question } = observation;
  if (outcome.kind === 'withheld') return untested(WHY_BY_WITHHOLDING[outcome.because] ?? 'inconclusive');
  if (outcome.kind === 'unanswered') {
    // A time-out fails no test: it may be a cold start, and a repeat could start a cooldown.
    const error = `${failureText(outcome.class)}; an application may wait as long before the rotation fails over`;
    return isTimeout(outcome.class) ? { kind: 'error', error } : untested('inconclusive');
  }
  const { status, author, meaning } = exchangeOf(question, observation).reading;
  if (status === 200) return undefined;
  if (meaning.code === 'in-cooldown') return untested('provider-failed');
  return author === 'provider' ? { kind: 'error', error: meaning.detail } : untested('refused');
}

function* tryOnce<R extends TestResult>(chat: MemberChat<R>, node: string, member: TurnTaker, attempt: number): Judging<MemberOutcome<R>> {
  const { result, chat: request } = yield* withMarkedChats(chat.send(node, member, attempt), member);
  if (request === undefined) return untested('refused');
  const observation = yield* observe(request);
  const withoutReply = outcomeWithoutReply(observation);
  if (withoutReply !== undefined) return withoutReply;
  if (result.status === 'pass') return { kind: 'right' };
  if (result.status !== 'fail') return untested(WHY_UNTESTED.find((why) => why === result.data['whyUntested']) ?? 'inconclusive');
  // The rotation may give this member a higher limit than a direct chat gets.
  const { http } = exchangeOf(request, observation);
  const limit = isPlainObject(request.body) ? request.body['max_tokens'] : undefined;
  const mayBeRaised = limit === undefined || limit !== member.maxTokens;
  return http !== undefined && mayBeRaised && endedAtTokenLimit(http, limit) ? untested('token-limit') : { kind: 'wrong', result };
}

/** Earlier chats through any route may have left a count on the node. A completed control chat clears it. */
function* clearCount(ctx: CheckContext, node: string, { provider, controlModel }: TurnTaker): Judging<MemberOutcome<never> | undefined> {
  const [control] = yield* controlChatOf(ctx, toNode(node), { provider, model: controlModel }, 'before the members');
  return control === undefined ? untested('refused') : outcomeWithoutReply(yield* observe(asMemberTest(control)));
}

/** Each member gets the attempts of `passes` for itself, and one more after a late reply, which may be a cold start. */
export function* testMember<R extends TestResult>(
  ctx: CheckContext,
  chat: MemberChat<R>,
  node: string,
  member: TurnTaker,
): Judging<MemberOutcome<R>> {
  if (member.endangersOtherModels && !ctx.cluster.allow.includes('harm')) return untested('inner-rotation');
  const notReady = member.hasFailed ? untested('provider-failed') : yield* clearCount(ctx, node, member);
  if (notReady !== undefined) return notReady;
  const { needed, attempts } = chat.passes ?? { needed: 1, attempts: 1 };
  let [rightCount, wrongCount, wasLate] = [0, 0, false];
  for (let attempt = 1; ; attempt++) {
    const outcome = yield* tryOnce(chat, node, member, attempt);
    if (outcome.kind === 'right') rightCount++;
    else if (outcome.kind !== 'wrong') return outcome;
    else if (outcome.result.code === 'too-slow' && !wasLate) wasLate = true;
    else wrongCount++;
    if (rightCount === needed || wrongCount > attempts - needed) return outcome;
  }
}
