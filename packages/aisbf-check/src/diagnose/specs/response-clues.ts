import { dataObject, hasCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { wasStillStreaming } from '../../model/lost-connection.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { isCompleted } from '../facts/provider-calls.js';
import { isOfCommand } from '../facts/spec-cases.js';
import type { Clue, FailedChat } from './clue.js';
import { droppedFieldClue, droppedForOllamaClue } from './dropped-clues.js';
import { failoverNoticeClue, possibleFallbackClue, replyFromFallbackClue } from './failover-clues.js';
import { droppedToolChoiceClue, forcedCallDefectIn } from './forced-calls.js';
import {
  exceptionInNodeClue,
  marketReferenceClue,
  misspeltModelClue,
  rejectionByNodeClue,
  splitRequestClue,
  unservedPathClue,
} from './node-clues.js';
import { earlyEndClue, shortPromptClue } from './truncation-clues.js';
import { failedAssertionOf } from './wrong-replies.js';

// A clue is something that a failed chat shows about itself, such as a reply that was cut off. It tells the user where to look first.

type ClueReader = (failed: FailedChat) => Clue | undefined;

/** The strongest clue comes first. */
const RESPONSE_READERS: readonly ClueReader[] = [
  unservedPathClue,
  misspeltModelClue,
  marketReferenceClue,
  rejectionByNodeClue,
  exceptionInNodeClue,
  splitRequestClue,
  earlyEndClue,
  replyFromFallbackClue,
  possibleFallbackClue,
  failoverNoticeClue,
  droppedToolChoiceClue,
  shortPromptClue,
];

/** True if the test gave up at its time limit while the stream was still delivering. The first `evidence` is the failed request. */
function timedOutWhileStreaming(view: RunView, failure: JudgedCase): boolean {
  const [requestKey = ''] = failure.result.evidence;
  return wasStillStreaming(view.responses.get(requestKey)?.outcome);
}

/** Returns the chat of each failure. A failure that got no response, or whose request was no chat, is left out. */
function failedChatsOf(view: RunView, failures: readonly JudgedCase[]): readonly FailedChat[] {
  // To find out why a rotation replied wrongly, the run may send the chat to each of its models (members) separately. It does that for
  // only one test of a spec, so the other tests share the errors that this one recorded.
  // Only the first test may have been repeated on the members, which words their errors best. So its entries come last, and win.
  const recordedErrors = failures.toReversed().flatMap((failure) => Object.entries(dataObject(failure, 'memberErrors')));
  const memberErrors = new Map(recordedErrors.map(([member, error]) => [member, String(error)]));
  return failures.flatMap((judged) => {
    const chat = decisiveExchange(view, judged);
    if (chat?.request.chat === undefined) return [];
    // The assertions of a command may read any part of a reply.
    const ofCommand = isOfCommand(judged) && hasCode(judged, 'unmet-expectation') ? 'json' : undefined;
    const implied = forcedCallDefectIn(view, judged) ? 'toolCall' : ofCommand;
    const missedExpectation = isCompleted(chat) ? (failedAssertionOf(view, judged)?.kind ?? implied) : undefined;
    return { view, test: judged, chat, memberErrors, missedExpectation };
  });
}

/** Returns the clue of the first chat as an example, if the reader finds the same kind of clue (`variant`) in all the others. */
function sharedClue(chats: readonly FailedChat[], read: ClueReader): Clue | undefined {
  const [first, ...others] = chats.map(read);
  if (first === undefined) return undefined;
  return others.every((other) => other?.variant === first.variant) ? first : undefined;
}

/**
 * Returns the clues that all these failures have, the strongest first. A clue in only some of them would mislead about the others.
 *
 * @example The replies on 3 nodes all end with `finish_reason: "length"`, which gives the clue `cut-off`. If only 2 do, there is no clue.
 */
export function cluesInResponse(view: RunView, failures: readonly JudgedCase[], readers = RESPONSE_READERS): readonly Clue[] {
  if (failures.length === 0) return [];
  // An unfinished stream has no complete response, so no other clue can be read from it.
  if (failures.every((failure) => timedOutWhileStreaming(view, failure))) return [{ variant: 'still-streaming', facts: [] }];
  const chats = failedChatsOf(view, failures);
  // A failure without a chat has no clue, so no clue is common to all.
  if (chats.length < failures.length) return [];
  return readers.flatMap((read) => sharedClue(chats, read) ?? []);
}

/** Like {@link cluesInResponse}, but also looks for parts of the request that AISBF does not pass on to the provider. */
export const cluesInResponseOrRequest = (view: RunView, failures: readonly JudgedCase[]): readonly Clue[] =>
  cluesInResponse(view, failures, [...RESPONSE_READERS, droppedForOllamaClue, droppedFieldClue]);

/** Nodes pass no tools or images on to an Ollama provider. Returns which of the two can explain all these failures, if any. */
export const droppedPartOf = (view: RunView, failures: readonly JudgedCase[]): 'tools' | 'images' | undefined => {
  const variants = cluesInResponseOrRequest(view, failures).map(({ variant }) => variant);
  return variants.find((variant) => variant === 'tools' || variant === 'images');
};
