import { type ChatKind, sendAndJudgeChat } from '../../../engine/chat/judge-chat.js';
import { judgeRouteChat } from '../../../engine/chat/route-chat.js';
import type { CheckContext, Cost } from '../../../engine/check.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { fail, isSkippedForMissingSetting, needMissing, notApplicable, pass, spendsNotAllowed, unknown } from '../../../engine/results.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import type { Observation } from '../../../model/observation.js';
import type { TestResult } from '../../../model/test-result.js';
import { clientControlChat, concurrentClients } from './clients.js';
import { type CompletedChat, sendConcurrentChats } from './concurrent-chats.js';
import type { IsolationKind } from './kind.js';
import { CHATS_PER_CLIENT, markedChat, markedChatsIn } from './marked-chats.js';

/** Each client sends 1 ordinary chat, which shows that its provider works, and its marked chats. */
export function concurrentCost(ctx: CheckContext): Cost {
  const chats = isEffectAllowed(ctx, 'spends') ? concurrentClients(ctx).length * (CHATS_PER_CLIENT + 1) : 0;
  return { requests: chats, completions: chats };
}

const identityIdsOf = (responses: readonly CompletedChat[]): readonly string[] => [
  ...new Set(responses.map(({ client }) => client.identity.id)),
];

interface Misdelivery {
  readonly response: CompletedChat;
  /** The identity that the response was meant for, and the node to which that identity sent its request. */
  readonly intendedIdentity: string;
  readonly intendedNode: string;
  readonly evidence: readonly string[];
}

function misdeliveryByWord(ctx: CheckContext, responses: readonly CompletedChat[]): Misdelivery | undefined {
  for (const response of responses) {
    const intendedChat = markedChatsIn(ctx, response.text).find(({ word }) => word !== response.word);
    if (intendedChat === undefined) continue;
    const evidence = [response.request.key, intendedChat.request.key];
    return { response, intendedIdentity: intendedChat.client.identity.id, intendedNode: intendedChat.node, evidence };
  }
  return undefined;
}

/** A provider identifies a client, because no 2 clients use the same one. */
function misdeliveryByProvider(ctx: CheckContext, responses: readonly CompletedChat[]): Misdelivery | undefined {
  for (const response of responses) {
    const { servedBy, client, node, request } = response;
    if (servedBy === undefined || servedBy === client.model.id) continue;
    const intendedClient = concurrentClients(ctx).find(({ model }) => model.id === servedBy);
    if (intendedClient !== undefined)
      return { response, intendedIdentity: intendedClient.identity.id, intendedNode: node, evidence: [request.key] };
  }
  return undefined;
}

const belongsToItsClient = ({ text, word, servedBy, client }: CompletedChat): boolean =>
  text.includes(word) || servedBy === client.model.id;

const overlapInTime = (a: Observation, b: Observation): boolean => a.atMs <= b.atMs + b.durationMs && b.atMs <= a.atMs + a.durationMs;

const anyOverlap = (responses: readonly CompletedChat[]): boolean =>
  responses.some((chat) =>
    responses.some((other) => other.client.identity.id !== chat.client.identity.id && overlapInTime(chat.observation, other.observation)),
  );

function* missingRoleResult(ctx: CheckContext, node: string): Judging<TestResult<ChatKind> | undefined> {
  const chats = yield* fromExistingResponses(ctx, (replayContext) =>
    together(
      concurrentClients(ctx).map(({ identity, route }) =>
        judgeRouteChat(replayContext, { check: 'isolation', node, identity: identity.id, route, entry: 'direct' }),
      ),
    ),
  );
  // The factors (node, identity, route) describe the single chat, so they must not be copied to this test case.
  const results = chats.map(({ result: { factors: _factors, ...result } }) => result);
  return results.find(isSkippedForMissingSetting);
}

function* firstFailureReason(ctx: CheckContext, node: string): Judging<string | undefined> {
  const firstChats = concurrentClients(ctx).flatMap((client) => markedChat(ctx, node, client, 0));
  const results = yield* fromExistingResponses(ctx, (replayContext) =>
    together(firstChats.map(({ request }) => attempt(sendAndJudgeChat(replayContext, request, {}, { status: 200 })))),
  );
  const evaluated = results.filter((result) => result.kind === 'value').map(({ value }) => value);
  return evaluated.find(({ status }) => status === 'fail')?.reason;
}

export function* judgeConcurrent(ctx: CheckContext, node: string): Judging<TestResult<IsolationKind>> {
  if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('detecting responses to the wrong client requires chats');
  const responses = yield* sendConcurrentChats(ctx, node);
  const identityIds = identityIdsOf(responses);
  const ordinaryChatKeys = concurrentClients(ctx).flatMap((client) => clientControlChat(ctx, node, client)?.key ?? []);
  const evidence = [...responses.map(({ request }) => request.key), ...ordinaryChatKeys];
  const data = { identities: identityIds, answers: responses.length };
  if (identityIds.length < 2) {
    const why = yield* firstFailureReason(ctx, node);
    const reason = `fewer than two identities got a response from ${node} at once${why === undefined ? '' : `: ${why}`}`;
    const missingRole = yield* missingRoleResult(ctx, node);
    return missingRole ?? needMissing('two identities whose chats complete', reason, evidence, data);
  }
  const misdelivery = misdeliveryByWord(ctx, responses) ?? misdeliveryByProvider(ctx, responses);
  if (misdelivery !== undefined) {
    const { response, intendedIdentity, intendedNode } = misdelivery;
    const identity = response.client.identity.id;
    const otherNodeNote = intendedNode === node ? '' : ` to ${intendedNode}`;
    const reason = `${node} returned to ${identity} a response to the prompt of ${intendedIdentity}${otherNodeNote}`;
    return fail('anothers-answer', reason, misdelivery.evidence, { ...data, identity, whose: intendedIdentity, asked: intendedNode });
  }
  const attributed = responses.filter(belongsToItsClient);
  const attributedIds = identityIdsOf(attributed);
  // A response can be attributed to a client only if the model repeats the word or the response names its provider.
  if (attributedIds.length < 2) {
    const reason = `${attributedIds.length} of ${identityIds.length} models repeat a test word or name their provider; two are needed to assign responses to clients`;
    return notApplicable('not-declared', reason, evidence, { because: 'no-echo' });
  }
  if (!anyOverlap(attributed))
    return unknown('inconclusive', `no two chats overlapped on ${node}`, evidence, { ...data, because: 'not-at-once' });
  return pass(`${attributedIds.join(', ')} sent prompts to ${node} at once, and each got the response to its own`, evidence, data);
}
