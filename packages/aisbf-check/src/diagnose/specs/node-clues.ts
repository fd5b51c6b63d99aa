import type { ChatMeaning } from '../../contracts/contract.js';
import { isBlockedPrompt, isOwnRejection } from '../../contracts/error-texts.js';
import { unknownMarketReferenceIn } from '../../contracts/market-reference.js';
import { isUnservedPath } from '../../contracts/unserved-path.js';
import { identityOf } from '../../judge/result-queries.js';
import { plural } from '../../model/plural.js';
import { misspeltModelOf } from '../facts/logged-model.js';
import { isCompleted } from '../facts/provider-calls.js';
import { errorTextOf, isExceptionOfNode } from '../facts/stated-error.js';
import { marketReferenceRemedy } from '../phrases/market-text.js';
import type { Clue, FailedChat } from './clue.js';

// AISBF reports several of its own errors as if a provider had failed. Each function here recognizes one response that the node wrote
// itself, and returns a clue: a hint for the finding about a failed chat. With `clearsProviders`, that finding blames no provider.

/** Recognizes a chat that the user copied from an application's log, and whose model the node would accept under another spelling. */
export function misspeltModelClue({ view, test }: FailedChat): Clue | undefined {
  const spellings = misspeltModelOf(view, test);
  if (spellings === undefined) return undefined;
  return { variant: 'spelling', clearsProviders: true, facts: [`the logged request names the model ${spellings.sent}`], values: spellings };
}

export function unservedPathClue({ view, test: judged, chat }: FailedChat): Clue | undefined {
  if (chat.request.chat?.isOtherInference || !isUnservedPath(chat)) return undefined;
  const chatPath = view.ctx.contract.chatPath(identityOf(view, judged.test.identity)?.username);
  return { variant: 'path', clearsProviders: true, facts: ['no supported release has the path of this chat'], values: { chatPath } };
}

export function marketReferenceClue({ chat }: FailedChat): Clue | undefined {
  const model = unknownMarketReferenceIn(chat);
  if (model === undefined) return undefined;
  return { variant: 'market-reference', clearsProviders: true, facts: [], values: { remedy: marketReferenceRemedy(model) } };
}

/** The errors with these codes say that a provider failed or is unavailable. */
const PROVIDER_ERROR_CODES: readonly ChatMeaning['code'][] = ['all-providers-failed', 'upstream-failed', 'in-cooldown'];

function notCalledClue({ code, skippedProviders = [] }: ChatMeaning): Clue {
  // The node wrote the error, but a provider may still be the reason. `upstream-failed` and `in-cooldown` are about a certain provider,
  // and a rotation names those that it skips for their earlier failures. So only a rotation that names none clears the providers.
  const clearsProviders = code === 'all-providers-failed' && skippedProviders.length === 0;
  return {
    variant: 'not-called',
    ...(clearsProviders && { clearsProviders }),
    facts: ['the node generated this error itself, and reports no call to a provider'],
  };
}

/**
 * Recognizes an error that seems to come from a provider, although the node called none or rejected the chat itself.
 *
 * @example "All providers in rotation 'r' failed", without a provider that was tried, gives `not-called`.
 * A 500 with "400: Prompt blocked by local security policy" gives `prompt-blocked`.
 */
export function rejectionByNodeClue({ chat }: FailedChat): Clue | undefined {
  const { meaning } = chat.reading;
  if (PROVIDER_ERROR_CODES.includes(meaning.code) && !meaning.reachedProvider) return notCalledClue(meaning);
  const isBlocked = !isCompleted(chat) && isBlockedPrompt(errorTextOf(chat));
  if (!isBlocked && !isOwnRejection(meaning)) return undefined;
  return { variant: isBlocked ? 'prompt-blocked' : 'own-error', clearsProviders: true, facts: ['the node generated this error itself'] };
}

/**
 * Recognizes a Python exception in the node.
 *
 * @example "'int' object is not callable"
 */
export function exceptionInNodeClue({ chat }: FailedChat): Clue | undefined {
  if (isCompleted(chat) || !isExceptionOfNode(chat)) return undefined;
  return { variant: 'exception', clearsProviders: true, facts: ['the error is a Python exception, and quotes no provider response'] };
}

/** Recognizes a completion that the node joined from several replies, as it does for a request above `max_request_tokens`. */
export function splitRequestClue({ chat }: FailedChat): Clue | undefined {
  const { joinedParts } = chat.reading.meaning;
  if (joinedParts === undefined) return undefined;
  return {
    variant: 'split',
    clearsProviders: true,
    facts: [`the node split the request into ${plural(joinedParts, 'part')}, and composed the response (aisbf_chunked)`],
  };
}
