import { partition, uniqBy } from 'es-toolkit';
import type { Exchange } from '../../../contracts/exchange.js';
import { dataNumber, failedWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { classifyError } from '../../../model/error-classes.js';
import { isTimeout } from '../../../model/lost-connection.js';
import { chatsOf, errorKeyOf, isEmptyStream, isProviderError, nodeOfChat, reachableProvidersOf } from '../../facts/chats.js';
import { brokenNodes } from '../../facts/node-states.js';
import { isCompleted, providerStatusOf } from '../../facts/provider-calls.js';
import { possibleRespondersOf } from '../../facts/responding-providers.js';
import { errorFieldsOf } from '../../facts/stated-error.js';
import { ERROR_ADVICE } from '../../phrases/error-advice.js';

interface Calls {
  readonly failed: readonly Exchange[];
  readonly passed: readonly Exchange[];
}

/** The calls to one provider, divided for a comparison. A call that proves nothing is in none of the four lists. */
export interface ComparedCalls {
  /** The calls that involve a suspect, such as those through a suspected node. */
  readonly atSuspects: Calls;
  /** The other calls, which are the controls. */
  readonly elsewhere: Calls;
}

type ChatFilter = (chat: Exchange) => boolean;

/**
 * Collects the calls that show whether a provider fails only at some suspects, such as one node, or elsewhere too.
 * @param failures the failed test cases for which the suspects are blamed
 * @example `aisbf-3` is suspected. `beta` returns an error to a chat through that node, and completes 2 chats through `aisbf-1`.
 * Then `atSuspects.failed` has 1 call, and `elsewhere.passed` has 2.
 */
export function compareCalls(
  view: RunView,
  provider: string,
  failures: readonly JudgedCase[],
  involvesSuspects: ChatFilter,
): ComparedCalls {
  const isOnBrokenNode: ChatFilter = (chat) => brokenNodes(view).has(nodeOfChat(chat) ?? '');
  const calls = chatsOf(view)
    .filter((chat) => reachableProvidersOf(chat).includes(provider))
    .filter((chat) => involvesSuspects(chat) || !isOnBrokenNode(chat));
  const [suspectCalls, otherCalls] = partition(calls, involvesSuspects);
  // If the balancer does not say which node served a call, that node may have been a suspect.
  const controls = otherCalls.filter((chat) => nodeOfChat(chat) !== undefined);

  // A route may reach several providers. Its chat counts only if no other provider can have written the response.
  const isFromProvider: ChatFilter = (chat) => possibleRespondersOf(view, chat).join() === provider;
  // If the suspects got errors, errors are what is compared. The provider may be slow or expensive too, but that is a separate fault.
  const exceedsLimits = suspectCalls.some(isProviderError) ? hasTimedOut : limitFilterFor(failures);
  const failedAtSuspects = suspectCalls.filter(isFromProvider).filter((chat) => isProviderError(chat) || exceedsLimits(chat));

  const errorsAtSuspects = new Set(failedAtSuspects.filter(isProviderError).map(errorKeyOf));
  const failsLikeSuspects: ChatFilter = (chat) => {
    if (!isProviderError(chat)) return isFromProvider(chat) && exceedsLimits(chat);
    if (errorsAtSuspects.size === 0) return false;
    if (errorsAtSuspects.has(errorKeyOf(chat))) return true;
    // Another error also shows that the provider is unreliable, unless the request itself provoked it.
    return isFromProvider(chat) && !isErrorAboutRequest(chat);
  };

  // The response to a repeated prompt may have come from a node's cache, so only the first completion of each prompt counts.
  const uncached = new Set(uniqBy(calls.filter(isCompleted), ({ request }) => JSON.stringify(request.body)));
  const passesAmong = (chats: readonly Exchange[]): readonly Exchange[] =>
    chats.filter((chat) => uncached.has(chat) && isFromProvider(chat)).filter((chat) => !exceedsLimits(chat));

  // AISBF retries a failed call unless it is streamed, so a plain chat may pass although the provider returned the same error.
  const didOnlyStreamsFail = failedAtSuspects.length > 0 && failedAtSuspects.every(isStreamWithError);
  const comparableControls = didOnlyStreamsFail ? controls.filter(isStream) : controls;
  return {
    atSuspects: { failed: failedAtSuspects, passed: passesAmong(suspectCalls) },
    elsewhere: { failed: controls.filter(failsLikeSuspects), passed: passesAmong(comparableControls) },
  };
}

/**
 * Returns a filter for the chats that failed as these test cases did. Most chats belong to no test case and have no limits of their own.
 * @example A test case failed because its chat took more than 5000 ms. The filter then accepts every chat that took longer, or timed out.
 */
function limitFilterFor(failures: readonly JudgedCase[]): ChatFilter {
  // Without a failed test case there are no limits, and a time-out is the only way to exceed one.
  if (failures.length === 0) return hasTimedOut;
  const maxMs = lowestLimit(failures, 'too-slow');
  const maxTokens = lowestLimit(failures, 'too-expensive');
  const doTimeoutsCount = failures.some((failure) => failedWith(failure, 'too-slow', 'no-answer'));
  // The first key in a result's evidence is that of the request on which the test case failed.
  const failedRequestKeys = new Set(failures.map(({ verdict }) => verdict.evidence[0]));
  return (chat) => {
    if (failedRequestKeys.has(chat.request.key)) return true;
    if (doTimeoutsCount && hasTimedOut(chat)) return true;
    return chat.tookMs > maxMs || (chat.reading.meaning.totalTokens ?? 0) > maxTokens;
  };
}

/** Returns `Infinity` if no test case exceeded a limit of this kind. */
function lowestLimit(failures: readonly JudgedCase[], code: 'too-slow' | 'too-expensive'): number {
  const overLimit = failures.filter((failure) => failedWith(failure, code));
  return Math.min(...overLimit.map((failure) => dataNumber(failure, 'max') || Infinity));
}

const hasTimedOut: ChatFilter = ({ lost }) => isTimeout(lost ?? '');

const isStream: ChatFilter = ({ request }) => request.chat?.stream === true;

/** True for a stream that quotes an error status of the provider, or that a node ended without any content. */
function isStreamWithError(chat: Exchange): boolean {
  if (isEmptyStream(chat)) return true;
  return isStream(chat) && providerStatusOf(chat) > 0;
}

/** True for an error such as "the prompt is too long", which another request would not get. */
function isErrorAboutRequest(chat: Exchange): boolean {
  const errorClass = classifyError(errorFieldsOf(chat));
  return errorClass !== undefined && ERROR_ADVICE[errorClass].isAboutRequest === true;
}
