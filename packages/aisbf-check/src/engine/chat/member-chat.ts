import { isPlainObject } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import { predatesRevision } from '../../compat/probe-revision.js';
import { endedAtTokenLimit } from '../../contracts/completion-details.js';
import { exchangeOf } from '../../contracts/exchange.js';
import { failureText } from '../../model/failure-text.js';
import { isTimeout } from '../../model/lost-connection.js';
import { memberName, WHY_UNTESTED, type WhyUntested } from '../../model/member-result.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { acceptedGlobal } from '../endpoint.js';
import { type Judging, observe } from '../judging.js';
import { identityOf } from '../nodes.js';
import { toNode } from '../probes/http.js';
import { controlChatOf } from './controls.js';
import { asMemberTest, attemptName, type MemberOutcome, type MemberTest, untested, verdictOf, withOwnProbes } from './member-probes.js';
import type { TurnTaker } from './turns.js';

// Sends the chat of a test directly to one member on one node. Repeating it through the route would reach each member too. But a member
// that fails it there goes into cooldown, whereas one failed direct chat stays below that count.

export type MemberChat<R extends TestResult> = Pick<MemberTest<R>, 'call' | 'identity' | 'passes' | 'isPostponed'> & {
  readonly send: NonNullable<MemberTest<R>['send']>;
};

const WHY_BY_WITHHOLDING: Readonly<Record<string, WhyUntested>> = {
  budget: 'budget',
  interrupted: 'time',
  'not-asked': 'time',
  'would-trip-cooldown': 'provider-failed',
};

export const whyWithheld = (because: unknown): WhyUntested => WHY_BY_WITHHOLDING[String(because)] ?? 'inconclusive';

/** Returns undefined for a response with status 200, which a route would have passed on to the application. */
function outcomeWithoutReply(observation: Observation): MemberOutcome<never> | undefined {
  const { outcome, question } = observation;
  if (outcome.kind === 'withheld') return untested(whyWithheld(outcome.because));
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

/** Returns undefined if the reply can be held to the test. */
function* outcomeWithoutResult(
  result: TestResult,
  request: HttpRequest | undefined,
  member: TurnTaker,
): Judging<MemberOutcome<never> | undefined> {
  if (request === undefined) return untested('refused');
  const observation = yield* observe(request);
  const withoutReply = outcomeWithoutReply(observation);
  if (withoutReply !== undefined) return withoutReply;
  if (result.status === 'pass') return undefined;
  if (result.status !== 'fail') return untested(WHY_UNTESTED.find((why) => why === result.data['whyUntested']) ?? 'inconclusive');
  // The rotation may give this member a higher limit than a direct chat gets.
  const { http } = exchangeOf(request, observation);
  const limit = isPlainObject(request.body) ? request.body['max_tokens'] : undefined;
  const mayBeRaised = limit === undefined || limit !== member.maxTokens;
  return http !== undefined && mayBeRaised && endedAtTokenLimit(http, limit) ? untested('token-limit') : undefined;
}

/** Before probe revision 9, a member got one more control chat. */
function* earlierControl(ctx: CheckContext, chat: MemberChat<TestResult>, node: string, { provider, controlModel }: TurnTaker) {
  if (!predatesRevision(ctx, 9)) return undefined;
  const [control] = yield* controlChatOf(ctx, toNode(node), { provider, model: controlModel }, 'before the members');
  return control === undefined ? untested('refused') : outcomeWithoutReply(yield* observe(asMemberTest(control, chat)));
}

/** A user's path refuses a model whose name has a slash, and only administrators may call a provider there. */
function* senderOn(ctx: CheckContext, node: string, identity: Identity): Judging<Identity> {
  if (identity.kind === 'global' || predatesRevision(ctx, 9)) return identity;
  return identityOf(ctx.cluster, (yield* acceptedGlobal(ctx, node)).value) ?? identity;
}

/** Each member gets the attempts of `passes` for itself. */
export function* testMember<R extends TestResult>(
  ctx: CheckContext,
  test: MemberChat<R>,
  node: string,
  member: TurnTaker,
): Judging<MemberOutcome<R>> {
  const notReady = member.hasFailed ? untested('provider-failed') : yield* earlierControl(ctx, test, node, member);
  if (notReady !== undefined) return notReady;
  const sender = yield* senderOn(ctx, node, test.identity);
  const { controlModel } = member;
  const mark = (probe: ProbeRequest): ProbeRequest =>
    probe.kind === 'http' && probe.chat !== undefined ? asMemberTest({ ...probe, chat: { ...probe.chat, controlModel } }, test) : probe;
  for (const replies: R[] = []; ; ) {
    const { result, chat } = yield* withOwnProbes(test.send(node, member, attemptName(ctx, test, replies.length + 1), sender), mark);
    const withoutResult = yield* outcomeWithoutResult(result, chat, member);
    if (withoutResult !== undefined) return withoutResult;
    replies.push(result);
    const kind = verdictOf(replies, test.passes);
    if (kind === 'right') return { kind };
    const reason = `sent directly to the member ${memberName(member)} on ${node}: ${result.reason}`;
    if (kind === 'wrong') return { kind, result: { ...result, reason } };
  }
}
