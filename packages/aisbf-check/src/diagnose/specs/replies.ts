import { isEqual, isPlainObject, omit, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { completionDetails, endedAtTokenLimit, reportedUsage } from '../../contracts/completion-details.js';
import type { Member } from '../../contracts/contract.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { contentSchema } from '../../contracts/schemas.js';
import { tokenLimitIn } from '../../contracts/token-limit.js';
import { textOf } from '../../contracts/useful-completion.js';
import { isPassedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { MARKER_IN_TEXT } from '../../model/cache-marker.js';
import { memberName } from '../../model/member-result.js';
import { memoizePerObject } from '../../model/once.js';
import type { Assertion } from '../../model/spec.js';
import { evaluateCompletion } from '../../specs/expect/chat-assertions.js';
import { variablesIn } from '../../specs/variables.js';
import { narrowByReportedModel, rotationsOfChat } from '../facts/chat-members.js';
import { chatsOf, modelOfChat, nodeOfChat } from '../facts/chats.js';
import { isCompleted } from '../facts/provider-calls.js';
import { possibleRespondersOf } from '../facts/responding-providers.js';
import { specOfCase } from '../facts/spec-cases.js';
import { comparableTests } from './equal-requests.js';
import { attemptsOf } from './repeat-counts.js';
import { failedAssertionOf } from './wrong-replies.js';

// This file reads the replies to the chats of specs, and compares a wrong reply with right ones to the same request.

/** A completed chat, with what is needed to compare it with others. */
export interface Reply {
  readonly key: string;
  readonly chat: ExchangeWithResponse;
  /** The texts of the messages, without what bypasses the cache. */
  readonly prompt: string;
  readonly text: string;
  readonly node: string | undefined;
  /** Who may have written it. */
  readonly members: readonly Member[];
  readonly promptTokens: number | undefined;
  readonly tokens: number | undefined;
  readonly isCutOff: boolean;
}

export const requestSchema = z.looseObject({
  messages: z.array(z.looseObject({ content: contentSchema })).catch([]),
});

function possibleWritersOf(view: RunView, chat: ExchangeWithResponse): readonly Member[] {
  const providers = possibleRespondersOf(view, chat);
  const listed = rotationsOfChat(view, chat)
    .flat()
    .filter(({ provider }) => providers.includes(provider));
  if (listed.length > 0) return uniqBy(narrowByReportedModel(listed, chat), memberName).map(({ provider, model }) => ({ provider, model }));
  const requested = modelOfChat(chat) ?? '';
  const modelAt = (provider: string): string =>
    requested.startsWith(`${provider}/`) ? requested.slice(provider.length + 1) : (reportedUsage(chat.http).model ?? requested);
  return providers.map((provider) => ({ provider, model: modelAt(provider) }));
}

function readReply(view: RunView, key: string): Reply | undefined {
  const observation = view.responses.get(key);
  const [chat] = httpExchanges(observation === undefined ? [] : [observation]).filter(hasResponse);
  if (chat?.request.chat === undefined || !isCompleted(chat)) return undefined;
  const { messages = [] } = requestSchema.safeParse(chat.request.body).data ?? {};
  const { promptTokens, completionTokens } = reportedUsage(chat.http);
  return {
    key,
    chat,
    prompt: messages.map(({ content }) => textOf(content).replace(MARKER_IN_TEXT, '')).join('\n'),
    text: chat.reading.meaning.text?.trim() ?? '',
    node: nodeOfChat(chat),
    members: possibleWritersOf(view, chat),
    promptTokens,
    tokens: completionTokens,
    isCutOff: endedAtTokenLimit(chat.http, tokenLimitIn(chat.request.body)),
  };
}

const repliesByKey = memoizePerObject((_: RunView) => new Map<string, Reply | undefined>());

/** Returns the reply to a request, which may be a repeat. It is undefined unless the request was a chat that completed. */
export function replyTo(view: RunView, requestKey = ''): Reply | undefined {
  const known = repliesByKey(view);
  if (!known.has(requestKey)) known.set(requestKey, readReply(view, requestKey));
  return known.get(requestKey);
}

export const decisiveReply = (view: RunView, { result }: JudgedCase): Reply | undefined => replyTo(view, result.evidence[0]);

/** A reply that several members may have written equals no other. */
export const areOfSameModel = (a: Reply, b: Reply): boolean => a.members.length === 1 && isEqual(a.members, b.members);

const repliesByPrompt = memoizePerObject((view: RunView) => {
  const replies = chatsOf(view).flatMap(({ request }) => (request.step === undefined ? [] : (replyTo(view, request.key) ?? [])));
  return mapByKnownKey(replies, ({ prompt }) => prompt);
});

/** Returns the replies to this prompt of a spec, without the repeats. They include the direct chats with members, which no result may cite. */
export const repliesToPrompt = (view: RunView, prompt: string): readonly Reply[] => repliesByPrompt(view).get(prompt) ?? [];

const parametersOf = ({ chat: { request } }: Reply): unknown =>
  isPlainObject(request.body) ? omit(request.body, ['model', 'messages', 'stream']) : undefined;

/** Returns the replies to chats that differ from this one at most in their model, and in whether they are streamed. */
export const repliesToEqualChats = (view: RunView, reply: Reply): readonly Reply[] =>
  repliesToPrompt(view, reply.prompt).filter((other) => isEqual(parametersOf(other), parametersOf(reply)));

export function meets({ chat: { request, http, reading, tookMs } }: Reply, expected: Assertion | undefined): boolean {
  if (expected === undefined) return false;
  const { kind } = expected;
  if (kind === 'maxLatencyMs') return tookMs <= expected.limit;
  if (kind === 'maxFirstTokenMs') return (completionDetails(http).firstTokenMs ?? tookMs) <= expected.limit;
  if (kind !== 'content' && kind !== 'contentJson' && kind !== 'contentSchema' && kind !== 'toolCall' && kind !== 'finishReason')
    return false;
  const hasVariables = variablesIn(expected).length > 0;
  const completion = { request, http, meaning: reading.meaning, durationMs: tookMs, variables: {} };
  return !hasVariables && evaluateCompletion(completion, expected).kind === 'met';
}

/** Returns the right replies of any model to the request that failed in a test. */
export function rightRepliesFor(view: RunView, failure: JudgedCase): readonly Reply[] {
  const wrong = decisiveReply(view, failure);
  if (wrong === undefined) return [];
  const passes = attemptsOf(comparableTests(view, failure)).filter(isPassedCase);
  const ofPasses = passes.flatMap(({ result }) => result.evidence).flatMap((key) => replyTo(view, key) ?? []);
  // Variables can change the prompt of each test. A spec of one step has no other chat to mix it up with.
  const hasOneStep = specOfCase(view, failure)?.steps.length === 1;
  const missed = failedAssertionOf(view, failure);
  const replies = [
    ...ofPasses.filter(({ prompt }) => hasOneStep || prompt === wrong.prompt),
    ...repliesToPrompt(view, wrong.prompt).filter((reply) => meets(reply, missed)),
  ];
  // A test with `passes: 2 of 3` may cite the wrong reply too.
  return replies.filter(({ text }) => text === '' || text !== wrong.text);
}

/** The replies of one model to one request vary in length, but hardly by this factor. */
const FAR_SHORTER = 3;

/** True if a reply ended by itself, far below the limit at which the other was cut off. Streams often report no tokens. */
export function isFarShorter(reply: Reply, cutOff: Reply): boolean {
  if (reply.isCutOff) return false;
  if (reply.tokens !== undefined && cutOff.tokens !== undefined) return reply.tokens * FAR_SHORTER <= cutOff.tokens;
  return reply.text !== '' && reply.text.length * FAR_SHORTER <= cutOff.text.length;
}
