import type { Observation } from '../../model/observation.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext, Cost } from '../core/check.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { allowed } from '../core/nodes.js';
import { fail, isUndeclared, needMissing, notApplicable, pass, spendsNotAllowed, unknown } from '../core/results.js';
import { withoutSending } from '../core/without-sending.js';
import { type ChatKind, chatResult } from '../scenarios/chat-result.js';
import { routeChat } from '../scenarios/route-chat.js';
import { clientControlChat, concurrentClients } from './clients.js';
import { type CompletedChat, sendConcurrentChats } from './concurrent-chats.js';
import type { IsolationKind } from './kind.js';
import { CHATS_PER_CLIENT, markedChat, markedChatsIn } from './marked-chats.js';

export function concurrentCost(ctx: CheckContext): Cost {
  const chats = allowed(ctx, 'spends') ? concurrentClients(ctx).length * (CHATS_PER_CLIENT + 1) : 0;
  return { requests: chats, completions: chats };
}

const namesOf = (responses: readonly CompletedChat[]): readonly string[] => [...new Set(responses.map(({ client }) => client.identity.id))];

/** A response that went to the wrong client. `whose` is the identity that it was meant for, and `asked` the node that got that request. */
interface Misdelivery {
  readonly response: CompletedChat;
  readonly whose: string;
  readonly asked: string;
  readonly evidence: readonly string[];
}

/** Finds a response that contains the unique word of another chat. */
function misdeliveryByWord(ctx: CheckContext, responses: readonly CompletedChat[]): Misdelivery | undefined {
  for (const response of responses) {
    const other = markedChatsIn(ctx, response.text).find(({ word }) => word !== response.word);
    if (other !== undefined)
      return { response, whose: other.client.identity.id, asked: other.node, evidence: [response.question.key, other.question.key] };
  }
  return undefined;
}

/** Finds a response that names another client's provider. No 2 clients use the same provider. */
function misdeliveryByProvider(ctx: CheckContext, responses: readonly CompletedChat[]): Misdelivery | undefined {
  for (const response of responses) {
    const { servedBy, client, node, question: request } = response;
    if (servedBy === undefined || servedBy === client.model.id) continue;
    const other = concurrentClients(ctx).find(({ model }) => model.id === servedBy);
    if (other !== undefined) return { response, whose: other.identity.id, asked: node, evidence: [request.key] };
  }
  return undefined;
}

/** True if the response provably belongs to its client, by the unique word or by the provider. */
const isOwn = ({ text, word, servedBy, client }: CompletedChat): boolean => text.includes(word) || servedBy === client.model.id;

const overlap = (a: Observation, b: Observation): boolean => a.atMs <= b.atMs + b.durationMs && b.atMs <= a.atMs + a.durationMs;

/** True if chats of 2 different clients were in flight at the same time. */
const anyOverlap = (responses: readonly CompletedChat[]): boolean =>
  responses.some((chat) =>
    responses.some((other) => other.client.identity.id !== chat.client.identity.id && overlap(chat.observation, other.observation)),
  );

/** Returns the result of a client's route chat if it was skipped because the cluster file does not declare the user's role. */
function* missingRoleResult(ctx: CheckContext, node: string): Judging<TestResult<ChatKind> | undefined> {
  const chats = yield* withoutSending(ctx, (replayContext) =>
    together(
      concurrentClients(ctx).map(({ identity, route }) =>
        routeChat(replayContext, { check: 'isolation', node, identity: identity.id, route, entry: 'direct' }),
      ),
    ),
  );
  return chats.map(({ verdict: { factors: _, ...result } }) => result).find(isUndeclared);
}

/** Returns the reason why the first of the concurrent chats failed, or undefined if none did. */
function* firstFailureReason(ctx: CheckContext, node: string): Judging<string | undefined> {
  const sent = concurrentClients(ctx).flatMap((client) => markedChat(ctx, node, client, 0));
  const results = yield* withoutSending(ctx, (replayContext) =>
    together(sent.map(({ question }) => attempt(chatResult(replayContext, question, {}, { status: 200 })))),
  );
  return results.flatMap((one) => (one.kind === 'value' && one.value.status === 'fail' ? one.value.reason : []))[0];
}

/** Tests that clients who send prompts to a node concurrently each get the response to their own prompt. */
export function* judgeConcurrent(ctx: CheckContext, node: string): Judging<TestResult<IsolationKind>> {
  if (!allowed(ctx, 'spends')) return spendsNotAllowed('responses to the wrong client show in completions');
  const responses = yield* sendConcurrentChats(ctx, node);
  const names = namesOf(responses);
  const controls = concurrentClients(ctx).flatMap((client) => clientControlChat(ctx, node, client)?.key ?? []);
  const evidence = [...responses.map(({ question: request }) => request.key), ...controls];
  const data = { identities: names, answers: responses.length };
  if (names.length < 2) {
    const why = yield* firstFailureReason(ctx, node);
    const reason = `fewer than two identities got a response from ${node} at once${why === undefined ? '' : `: ${why}`}`;
    return (yield* missingRoleResult(ctx, node)) ?? needMissing('two identities whose chats complete', reason, evidence, data);
  }
  const misdelivery = misdeliveryByWord(ctx, responses) ?? misdeliveryByProvider(ctx, responses);
  if (misdelivery !== undefined) {
    const { response, whose, asked: intendedNode } = misdelivery;
    const identity = response.client.identity.id;
    const reason = `${node} returned to ${identity} a response to the prompt of ${whose}${intendedNode === node ? '' : ` to ${intendedNode}`}`;
    return fail('anothers-answer', reason, misdelivery.evidence, { ...data, identity, whose, asked: intendedNode });
  }
  const attributed = responses.filter(isOwn);
  const attributedNames = namesOf(attributed);
  // A response can be attributed to a client only if the model repeats the word or the response names its provider.
  if (attributedNames.length < 2) {
    const reason = `${attributedNames.length} of ${names.length} models repeat a test word or name their provider; two are needed to assign responses to clients`;
    return notApplicable('not-declared', reason, evidence, { because: 'no-echo' });
  }
  if (!anyOverlap(attributed))
    return unknown('inconclusive', `no two chats overlapped on ${node}`, evidence, { ...data, because: 'not-at-once' });
  return pass(`${attributedNames.join(', ')} sent prompts to ${node} at once, and each got the response to its own`, evidence, data);
}
