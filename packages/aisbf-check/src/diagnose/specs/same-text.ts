import { uniq, uniqBy } from 'es-toolkit';
import { completionDetails, hasThoughts } from '../../contracts/completion-details.js';
import { ONE_WORD_PROMPT } from '../../engine/probes/chat.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { parsedOrUndefined } from '../../specs/expect/values.js';
import { chatsOf, isWrittenByNode } from '../facts/chats.js';
import { specCases } from '../facts/spec-cases.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import { cachedResponseOf } from './cached-responses.js';
import type { Clue, FailedChat } from './clue.js';
import { attemptsOf } from './repeat-counts.js';
import { areOfSameModel, decisiveReply, isFarShorter, type Reply, repliesToPrompt, replyTo, rightRepliesFor } from './replies.js';
import { hasWrongContent } from './wrong-replies.js';

// A model that varies gives different wrong replies to different prompts. One text for all of them, between right replies, does not
// depend on the prompt. It comes from the provider, for example from one stuck server among several behind its address.

interface WrongReply {
  readonly reply: Reply;
  /** It is undefined for a built-in chat. */
  readonly test?: JudgedCase;
}

interface SameText {
  readonly provider: string;
  readonly promptCount: number;
  readonly nodes: readonly string[];
}

const saysOk = ({ text }: Reply): boolean => /\bok(ay)?\b/i.test(text);

const builtInReplies = memoizePerObject((view: RunView): readonly Reply[] =>
  chatsOf(view)
    .flatMap(({ request }) => (request.step === undefined ? (replyTo(view, request.key) ?? []) : []))
    .filter(({ prompt }) => prompt.endsWith(ONE_WORD_PROMPT)),
);

/** A reply that consists of tool calls or of thoughts has no text to compare. */
const isOnlyText = ({ chat, text }: Reply): boolean =>
  !isWrittenByNode(chat) && completionDetails(chat.http).toolCalls.length === 0 && (text !== '' || !hasThoughts(chat.http));

/** Matches up to 3 words, such as `No.` or `not spam`. */
const LABEL = /^["'*`]*(?:[\p{L}\p{N}'’-]{1,20}(?:[\s\p{P}]{1,4}|$)){1,3}$/u;

/** A model that chooses among a few answers gives the same wrong one to different prompts by chance. */
const mayBeChoice = ({ text, isCutOff }: Reply): boolean => !isCutOff && (LABEL.test(text) || parsedOrUndefined(text) !== undefined);

function wrongRepliesOf(view: RunView): readonly WrongReply[] {
  const failures = attemptsOf(specCases(view)).filter(
    (judged) => hasWrongContent(view, judged) && cachedResponseOf(view, judged) === undefined,
  );
  const ofSpecs = failures.flatMap((judged) => {
    const reply = decisiveReply(view, judged);
    return reply === undefined ? [] : { reply, test: judged };
  });
  const ofMembers = uniqBy(ofSpecs, ({ reply }) => `${reply.prompt} ${reply.text}`).flatMap(({ reply: { prompt, text }, test }) =>
    repliesToPrompt(view, prompt).flatMap((reply) => (reply.chat.request.testsMember && reply.text === text ? { reply, test } : [])),
  );
  // A model may have its own word for "ok".
  const isOkUsual = builtInReplies(view).some(saysOk);
  const isWrong = (reply: Reply): boolean => !saysOk(reply) && (isOkUsual || !mayBeChoice(reply));
  const ofBuiltIn = builtInReplies(view).flatMap((reply) => (isWrong(reply) ? { reply } : []));
  return [...ofSpecs, ...ofMembers, ...ofBuiltIn].filter(({ reply }) => isOnlyText(reply));
}

/** Different token limits cut one endless text at different places. */
function groupByText(wrong: readonly WrongReply[]): readonly (readonly WrongReply[])[] {
  const cutTexts = uniq(wrong.flatMap(({ reply }) => (reply.isCutOff && reply.text !== '' ? reply.text : [])));
  const longestFirst = cutTexts.toSorted((a, b) => b.length - a.length);
  const wholeText = ({ text, isCutOff }: Reply): string =>
    (isCutOff && text !== '' ? longestFirst.find((longer) => longer.startsWith(text)) : undefined) ?? text;
  return [...mapByKnownKey(wrong, ({ reply }) => wholeText(reply)).values()];
}

/** If the right replies are nearly as long as one that was cut off, the limit explains the failure. */
function hasControl(view: RunView, { reply, test }: WrongReply, provider: string): boolean {
  const rightReplies = test === undefined ? builtInReplies(view).filter(saysOk) : rightRepliesFor(view, test);
  const wrong = { ...reply, members: reply.members.filter((member) => member.provider === provider) };
  return rightReplies.some((right) => areOfSameModel(right, wrong) && (!wrong.isCutOff || isFarShorter(right, wrong)));
}

function sameTextIn(view: RunView, group: readonly WrongReply[]): SameText | undefined {
  const replies = group.map(({ reply }) => reply);
  const writers = replies.map(({ members }) => uniq(members.map(({ provider }) => provider)));
  const [provider] = writers.find((providers) => providers.length === 1) ?? [];
  if (provider === undefined || !writers.every((providers) => providers.includes(provider))) return undefined;
  // Two specs may send one prompt, and one spec may fill a variable into its prompt.
  const prompts = uniq(group.map(({ reply, test }) => (test === undefined ? ONE_WORD_PROMPT : reply.prompt)));
  const promptCount = Math.min(prompts.length, uniq(group.map(({ test: judged }) => judged?.test.part)).length);
  const nodes = uniq(replies.flatMap(({ chat, node }) => (chat.request.to.kind === 'node' ? (node ?? []) : []))).toSorted();
  if (promptCount < 2 || nodes.length < 2) return undefined;
  const mayBeChance = group.every(({ reply, test }) => test !== undefined && mayBeChoice(reply));
  return !mayBeChance && group.some((wrong) => hasControl(view, wrong, provider)) ? { provider, promptCount, nodes } : undefined;
}

const sameTextsByRequest = memoizePerObject((view: RunView): ReadonlyMap<string, SameText> => {
  const entries = groupByText(wrongRepliesOf(view)).flatMap((group) => {
    const sameText = sameTextIn(view, group);
    return sameText === undefined ? [] : group.map(({ reply }) => [reply.key, sameText] as const);
  });
  return new Map(entries);
});

/**
 * Recognizes a wrong text that one provider returned to different prompts on several nodes, while it also gave right replies.
 *
 * @example Beta replies "!!!!" to half of the chats of two specs. Each failure with that text gives beta.
 */
export const sameTextOf = (view: RunView, failure: JudgedCase): SameText | undefined =>
  hasWrongContent(view, failure) ? sameTextsByRequest(view).get(failure.result.evidence[0] ?? '') : undefined;

export function sameTextClue({ view, test }: FailedChat): Clue | undefined {
  const sameText = sameTextOf(view, test);
  if (sameText === undefined) return undefined;
  const { provider, promptCount, nodes } = sameText;
  const fact = `${provider} returned the same text to ${promptCount} different prompts on ${joinNamesShort(nodes)}, and also gave right replies`;
  return { variant: 'same-text', facts: [fact] };
}
