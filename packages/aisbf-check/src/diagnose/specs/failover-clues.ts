import { uniq } from 'es-toolkit';
import type { Member } from '../../contracts/contract.js';
import { optionalPartsOf } from '../../contracts/release-limits.js';
import { dataString, isPassedCase } from '../../judge/result-queries.js';
import { memberName } from '../../model/member-result.js';
import { passedOverMembers } from '../facts/chat-members.js';
import { chatsOf, modelOfChat } from '../facts/chats.js';
import { droppedFieldsNamedBy } from '../facts/dropped-fields.js';
import { nodeListings } from '../facts/node-listings.js';
import { isCompleted } from '../facts/provider-calls.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { droppedFieldFact } from '../phrases/error-advice.js';
import { joinAllNames, joinNamesShort } from '../phrases/suspect-names.js';
import { type Clue, type FailedChat, missedOneOf, TEXT_EXPECTATIONS } from './clue.js';
import { droppedForOllamaClue } from './dropped-clues.js';
import { attemptsOf } from './repeat-counts.js';
import { possibleServingProviders } from './wrong-replies.js';

// A failover is silent. So a wrong reply may come from a fallback, while the real problem is the member that did not reply.
// This file finds clues to that: hints for the finding about a failed chat. The `variant` of a clue selects the advice.

/** False for a chat that got an error instead of a reply. */
const gotUnexpectedReply = ({ missedExpectation }: FailedChat): boolean => missedExpectation !== undefined;

/** Says what the run knows about why a preferred member did not reply. */
function describePassedOverMember({ view, chat, memberErrors }: FailedChat, member: Member): string {
  const name = memberName(member);
  const errorWhenCalledDirectly = memberErrors.get(name);
  if (errorWhenCalledDirectly !== undefined) return `sent to ${name} directly, the request got ${errorWhenCalledDirectly}`;
  const completesOtherChats = chatsOf(view).some((other) => isCompleted(other) && modelOfChat(other) === name);
  if (!completesOtherChats) return `the response does not say why ${name} did not answer`;
  const toolsOrImages = joinAllNames(optionalPartsOf(chat.request.body));
  const withToolsOrImages = toolsOrImages === '' ? '' : ` with ${toolsOrImages}`;
  return `${name} answered other chats in this run, but not this request${withToolsOrImages}`;
}

/**
 * Recognizes a wrong reply that certainly came from a fallback.
 *
 * @example A rotation has `alpha/large` with weight 10 and `beta/small` with weight 1, and the wrong reply is from `small`. That gives
 * the variant `spare`, which means fallback. It gives `spare-after-error` if the same request, sent to `alpha/large` itself, got an error.
 */
export function replyFromFallbackClue(failed: FailedChat): Clue | undefined {
  const { view, test, chat, memberErrors } = failed;
  // These two expectations ask whether the node accepts the request, whichever member replies.
  if (!gotUnexpectedReply(failed) || missedOneOf(failed, ['refused', 'status'])) return undefined;
  const rejectsThisRequest = (member: Member): boolean => memberErrors.has(memberName(member));
  const mayHaveReplied = (member: Member): boolean =>
    possibleServingProviders(view, test).includes(member.provider) && !rejectsThisRequest(member);
  // The node passed over each member that outweighs all those that may have replied. If there is none, no failover is certain.
  const preferredMembers = passedOverMembers(view, chat, mayHaveReplied);
  const [firstPreferred] = preferredMembers;
  if (firstPreferred === undefined) return undefined;
  // The error of a member is known only as a text here, and the chat that got it had the same request.
  const errors = preferredMembers.flatMap((member) => memberErrors.get(memberName(member)) ?? []);
  const dropped = joinAllNames(uniq(errors.flatMap((error) => droppedFieldsNamedBy(view, chat, error))));
  return {
    variant: preferredMembers.every(rejectsThisRequest) ? 'spare-after-error' : 'spare',
    facts: [
      ...preferredMembers.map((member) => describePassedOverMember(failed, member)),
      ...(dropped === '' ? [] : [droppedFieldFact(dropped)]),
    ],
    // The advice names all preferred members, and the title only the provider of the first.
    values: { preferred: joinNamesShort(preferredMembers.map(memberName)), provider: firstPreferred.provider },
  };
}

/** True if the spec has passed in this run, but never with a reply that names this provider. */
function passesOnlyWithOtherProviders({ view, test: judged }: FailedChat, provider: string): boolean {
  const specName = judged.test.part ?? '';
  const passes = attemptsOf(casesBySpec(view).get(specName) ?? []).filter(isPassedCase);
  return passes.length > 0 && passes.every((pass) => dataString(pass, 'servedProvider') !== provider);
}

/**
 * Recognizes a wrong reply that may have come from a fallback, in a run that does not know the members and their weights. Nodes list
 * those only for a global token, which the user may not have configured.
 *
 * @example No node lists its rotations. A spec passes where alpha replies, and fails where beta replies, so beta may be a fallback.
 */
export function possibleFallbackClue(failed: FailedChat): Clue | undefined {
  const { view, chat } = failed;
  const { servedBy } = chat.reading.meaning;
  if (!gotUnexpectedReply(failed) || servedBy === undefined) return undefined;
  const callsOneProvider = chat.request.chat?.kind === 'direct';
  const areMembersKnown = nodeListings(view).some(({ rotations }) => rotations.size > 0);
  if (callsOneProvider || areMembersKnown) return undefined;
  // Nodes send no tools or images to an Ollama provider, so a route was hardly meant to use one for a chat that needs them.
  const lostToolsOrImages = droppedForOllamaClue(failed) !== undefined;
  const seemsWrongProvider = lostToolsOrImages || passesOnlyWithOtherProviders(failed, servedBy);
  return seemsWrongProvider ? { variant: 'unlisted-member', facts: [] } : undefined;
}

/** Recognizes a text that the node changed. With `notify_on_failover`, it puts a notice before the reply of a fallback. */
export function failoverNoticeClue(failed: FailedChat): Clue | undefined {
  const hasNotice = failed.chat.reading.meaning.failedOver === true;
  if (!hasNotice || !missedOneOf(failed, TEXT_EXPECTATIONS)) return undefined;
  return { variant: 'failover-notice', facts: ['the node reports a failover, and put its notice before the reply (notify_on_failover)'] };
}
