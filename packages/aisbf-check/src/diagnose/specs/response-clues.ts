import { sumBy } from 'es-toolkit';
import { z } from 'zod';
import { completionDetails, reportedUsage } from '../../contracts/completion-details.js';
import type { Member } from '../../contracts/contract.js';
import { isOwnRejection } from '../../contracts/error-texts.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { droppedFields, droppedForOllama, optionalPartsOf } from '../../contracts/release-limits.js';
import { contentSchema } from '../../contracts/schemas.js';
import { FINISH_REASONS_AT_LIMIT, textOf } from '../../contracts/useful-completion.js';
import { dataObject, dataString, isPassedCase, plural } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { classifyError } from '../../model/error-classes.js';
import { wasStillStreaming } from '../../model/lost-connection.js';
import type { Expected } from '../../model/spec.js';
import { memberName, passedOverMembers } from '../facts/chat-members.js';
import { chatsOf, modelOfChat } from '../facts/chats.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { misspeltModelOf } from '../facts/logged-model.js';
import { nodeListings } from '../facts/node-listings.js';
import { isCompleted } from '../facts/provider-calls.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { errorFieldsOf } from '../facts/stated-error.js';
import type { ClueVariant } from '../findings/clue-advice.js';
import { joinAllNames, joinNamesShort } from '../phrases/suspect-names.js';
import { failedAssertionOf, possibleServingProviders } from './equal-requests.js';
import { attemptsOf } from './repeat-counts.js';

/** Something that a failed chat shows about itself. It decides where to look first, and proves no cause. */
export interface Clue {
  readonly variant: ClueVariant;
  /** The lines of evidence. They hold no text of a prompt or an answer. */
  readonly facts: readonly string[];
  /** The response is the node's own work, although it looks like that of a provider. */
  readonly isOfNode?: true;
  readonly values?: Readonly<Record<string, string>>;
}

interface FailedChat {
  readonly view: RunView;
  readonly test: JudgedCase;
  readonly chat: ExchangeWithResponse;
  /** The errors that the same request got from single members of the route. */
  readonly memberErrors: ReadonlyMap<string, unknown>;
  /** The expectation that a completion missed. */
  readonly missed: Expected['kind'] | undefined;
}

type ClueReader = (failed: FailedChat) => Clue | undefined;

const TEXT: readonly Expected['kind'][] = ['content', 'contentSchema', 'contentJson', 'json', 'body', 'schema'];
const LENGTH: readonly Expected['kind'][] = [...TEXT, 'finishReason', 'maxTokens'];
const CALLS: readonly Expected['kind'][] = ['toolCall', 'noToolCall', 'noOtherToolCall', 'finishReason', 'json'];

/** The expectations that a field of a chat decides. Other fields, such as `user` and `top_p`, explain no failure. */
const DECIDED_BY_FIELD: Readonly<Record<string, readonly Expected['kind'][]>> = {
  response_format: TEXT,
  logit_bias: TEXT,
  stop: LENGTH,
  max_completion_tokens: ['finishReason', 'maxTokens', 'json'],
  seed: ['sameOnAllNodes'],
  n: ['json', 'schema'],
  logprobs: ['json', 'schema'],
  top_logprobs: ['json', 'schema'],
  parallel_tool_calls: CALLS,
  functions: CALLS,
  function_call: CALLS,
};

const requestSchema = z.looseObject({
  max_tokens: z.number().nullish(),
  messages: z.array(z.looseObject({ content: contentSchema })).catch([]),
});

const isAmong = (kinds: readonly Expected['kind'][], missed: FailedChat['missed']): boolean => kinds.some((kind) => kind === missed);

const isAboutAnswer = ({ missed }: FailedChat): boolean => isAmong([...TEXT, ...CALLS], missed);

const rejectionByNode: ClueReader = ({ chat: { reading } }) => {
  const { code, reachedProvider, skippedProviders = [] } = reading.meaning;
  const calledNobody = !reachedProvider && (code === 'all-providers-failed' || code === 'upstream-failed' || code === 'in-cooldown');
  if (calledNobody) {
    // A rotation names each member that it skips for that provider's state. If it names none, no provider has a part in the failure.
    const isOfNode = code === 'all-providers-failed' && skippedProviders.length === 0;
    return {
      variant: 'not-called',
      ...(isOfNode && { isOfNode }),
      facts: ['the node wrote this error itself, and reports no call to a provider'],
    };
  }
  return isOwnRejection(reading.meaning)
    ? { variant: 'own-error', isOfNode: true, facts: ['the node wrote this error itself'] }
    : undefined;
};

const misspeltModel: ClueReader = ({ view, test }) => {
  const values = misspeltModelOf(view, test);
  return values && { variant: 'spelling', isOfNode: true, facts: [`the logged request names the model ${values.sent}`], values };
};

const exceptionInNode: ClueReader = ({ chat }) => {
  const error = errorFieldsOf(chat);
  if (isCompleted(chat) || error.status || classifyError(error) !== 'software') return undefined;
  return { variant: 'exception', isOfNode: true, facts: ['the error is a Python exception, and quotes no response of a provider'] };
};

const splitRequest: ClueReader = ({ chat }) => {
  const { joinedParts } = chat.reading.meaning;
  if (joinedParts === undefined) return undefined;
  return {
    variant: 'split',
    isOfNode: true,
    facts: [`the node split the request into ${plural(joinedParts, 'part')}, and composed the response (aisbf_chunked)`],
  };
};

const earlyEnd: ClueReader = (failed) => {
  if (!isAboutAnswer(failed)) return undefined;
  const { http, request } = failed.chat;
  const reason = completionDetails(http).finishReason?.toLowerCase() ?? '';
  if (reason === 'content_filter') return { variant: 'filtered', facts: ['the reply ended with finish_reason "content_filter"'] };
  const tokens = reportedUsage(http).completionTokens;
  const limit = requestSchema.safeParse(request.body).data?.max_tokens ?? undefined;
  // A node reports `stop` for every answer of some provider types.
  if (!FINISH_REASONS_AT_LIMIT.includes(reason) && (limit === undefined || tokens !== limit)) return undefined;
  const end = `the reply ended with finish_reason "${reason}"${tokens === undefined ? '' : ` after ${plural(tokens, 'token')}`}`;
  return limit === undefined
    ? { variant: 'cut-off', facts: [`${end}, and the request had no max_tokens`] }
    : { variant: 'cut-off-with-limit', facts: [`${end}, and the request had max_tokens ${limit}`] };
};

function memberFact({ view, chat, memberErrors }: FailedChat, member: Member): string {
  const name = memberName(member);
  const error = memberErrors.get(name);
  if (typeof error === 'string') return `sent to ${name} itself, the request got ${error}`;
  const completes = chatsOf(view).some((other) => isCompleted(other) && modelOfChat(other) === name);
  const parts = joinAllNames(optionalPartsOf(chat.request.body));
  return completes
    ? `${name} answered other chats of this run, but not this request${parts && ` with ${parts}`}`
    : `the response does not say why ${name} did not answer`;
}

const answerOfSpare: ClueReader = (failed) => {
  const { view, test, chat, missed } = failed;
  if (missed === undefined || missed === 'refused' || missed === 'status') return undefined;
  const hasFailed = (member: Member): boolean => failed.memberErrors.has(memberName(member));
  const members = passedOverMembers(
    view,
    chat,
    (member) => possibleServingProviders(view, test).includes(member.provider) && !hasFailed(member),
  );
  if (members.length === 0) return undefined;
  return {
    variant: members.every(hasFailed) ? 'spare-after-error' : 'spare',
    facts: members.map((member) => memberFact(failed, member)),
    values: { preferred: joinNamesShort(members.map(memberName)), provider: members[0]?.provider ?? '' },
  };
};

/** Without the listings of a global token, the run cannot tell a route's first member from a spare. */
const answerOfUnlistedMember: ClueReader = (failed) => {
  const { view, test, chat, missed } = failed;
  const { servedBy } = chat.reading.meaning;
  const isUnlisted = chat.request.chat?.kind !== 'direct' && nodeListings(view).every(({ rotations }) => rotations.size === 0);
  if (missed === undefined || servedBy === undefined || !isUnlisted) return undefined;
  const passes = attemptsOf(casesBySpec(view).get(test.cell.part ?? '') ?? []).filter(isPassedCase);
  const passesWithOthers = passes.length > 0 && passes.every((pass) => dataString(pass, 'servedProvider') !== servedBy);
  return passesWithOthers || droppedPart(failed) ? { variant: 'unlisted-member', facts: [] } : undefined;
};

const failoverNotice: ClueReader = ({ chat, missed }) =>
  chat.reading.meaning.failedOver && isAmong(TEXT, missed)
    ? { variant: 'failover-notice', facts: ['the node reports a failover, and put its notice before the reply (notify_on_failover)'] }
    : undefined;

/** Some providers only estimate their usage, so a small difference means nothing. */
const MIN_MISSING_WORDS = 30;

const shortPrompt: ClueReader = (failed) => {
  const { http, request, reading } = failed.chat;
  const tokens = reportedUsage(http).promptTokens;
  if (tokens === undefined || !isAboutAnswer(failed) || reading.meaning.joinedParts !== undefined) return undefined;
  const messages = requestSchema.safeParse(request.body).data?.messages ?? [];
  // A word is at least one token.
  const words = sumBy(messages, ({ content }) => textOf(content).match(/\S+/g)?.length ?? 0);
  if (words - tokens < MIN_MISSING_WORDS) return undefined;
  return { variant: 'short-prompt', facts: [`the request had ${words} words, but the response counts ${plural(tokens, 'prompt token')}`] };
};

const droppedPart: ClueReader = ({ view, chat, missed }) => {
  const part = droppedForOllama(view.ctx.contract, chat.request.body, chat.reading.meaning).find((dropped) =>
    isAmong(dropped === 'images' ? ['content', 'contentSchema', 'contentJson'] : ['toolCall', 'finishReason', 'json'], missed),
  );
  return part && { variant: part, facts: [`the provider that answered has the type ollama, to which nodes send no ${part}`] };
};

const droppedField: ClueReader = ({ view, chat, missed }) => {
  const dropped = droppedFields(view.ctx.contract, chat.request.body).filter((field) => isAmong(DECIDED_BY_FIELD[field] ?? [], missed));
  const fields = joinAllNames(dropped);
  return fields === ''
    ? undefined
    : { variant: 'dropped-field', facts: [`nodes of this release drop ${fields} from every request`], values: { fields } };
};

const CLUES_IN_RESPONSE = [
  misspeltModel,
  rejectionByNode,
  exceptionInNode,
  splitRequest,
  earlyEnd,
  answerOfSpare,
  answerOfUnlistedMember,
  failoverNotice,
  shortPrompt,
];

/** These hold on every node alike, so they say nothing about a failure on one node. */
const CLUES_IN_REQUEST = [droppedPart, droppedField];

/** Returns the clues that all these failures have. What the response says of itself comes first. */
export function cluesOf(view: RunView, failures: readonly JudgedCase[], failsOnEveryNode: boolean): readonly Clue[] {
  if (failures.length > 0 && failures.every(({ verdict }) => wasStillStreaming(view.seen.get(verdict.evidence[0] ?? '')?.outcome)))
    return [{ variant: 'still-streaming', facts: [] }];
  // Only one test of a spec is sent to the members of its route.
  const memberErrors = new Map(failures.flatMap((failure) => Object.entries(dataObject(failure, 'memberErrors'))));
  const chats = failures.flatMap((failure): readonly FailedChat[] => {
    const chat = decisiveExchange(view, failure);
    if (chat?.request.chat === undefined) return [];
    return [{ view, test: failure, chat, memberErrors, missed: isCompleted(chat) ? failedAssertionOf(view, failure)?.kind : undefined }];
  });
  if (chats.length < failures.length) return [];
  return [...CLUES_IN_RESPONSE, ...(failsOnEveryNode ? CLUES_IN_REQUEST : [])].flatMap((read) => {
    const [first, ...others] = chats.map(read);
    return first !== undefined && others.every((other) => other?.variant === first.variant) ? first : [];
  });
}

/** Returns what the nodes dropped from all these chats, if that fits what the tests missed. */
export const droppedPartOf = (view: RunView, failures: readonly JudgedCase[]): 'tools' | 'images' | undefined =>
  cluesOf(view, failures, true)
    .map(({ variant }) => variant)
    .find((variant) => variant === 'tools' || variant === 'images');
