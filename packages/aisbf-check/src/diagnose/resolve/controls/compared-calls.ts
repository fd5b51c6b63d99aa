import { isEqual, partition, uniqBy } from 'es-toolkit';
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

/** The calls to one provider, divided for a comparison. A call that proves nothing, such as a cache hit, is in none of the lists. */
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
 * @example `aisbf-3` is suspected. `beta` returns an error to a chat through that node, and completes 2 different prompts
 * through `aisbf-1`. Then `atSuspects.failed` has 1 call, and `elsewhere.passed` has 2.
 */
export function compareCalls(
  view: RunView,
  provider: string,
  failures: readonly JudgedCase[],
  involvesSuspects: ChatFilter,
): ComparedCalls {
  // A node that completes no chat at all says nothing about the provider, so its calls are left out unless they are the suspected ones.
  const isOnBrokenNode: ChatFilter = (chat) => brokenNodes(view).has(nodeOfChat(chat) ?? '');
  const calls = chatsOf(view)
    .filter((chat) => reachableProvidersOf(chat).includes(provider))
    .filter((chat) => involvesSuspects(chat) || !isOnBrokenNode(chat));
  const [suspectCalls, otherCalls] = partition(calls, involvesSuspects);
  // If the balancer does not say which node served a call, that node may have been a suspect, so the call is no control.
  const controls = otherCalls.filter((chat) => nodeOfChat(chat) !== undefined);

  // A route may reach several providers. This is true only if no other provider can have written the response.
  const isFromProvider: ChatFilter = (chat) => isEqual(possibleRespondersOf(view, chat), [provider]);
  // If the suspects got errors, a slow or expensive call is a separate fault, so the only limit is the time-out.
  const exceedsLimits = suspectCalls.some(isProviderError) ? hasTimedOut : limitFilterFor(failures);
  const hasFailed: ChatFilter = (chat) => isFromProvider(chat) && (isProviderError(chat) || exceedsLimits(chat));
  // The response to a repeated prompt may have come from a node's cache, so only the first completion of each prompt can pass.
  const firstCompletions = new Set(uniqBy(calls.filter(isCompleted), ({ request }) => JSON.stringify(request.body)));
  const passesAmong = (chats: readonly Exchange[]): readonly Exchange[] =>
    chats.filter((chat) => firstCompletions.has(chat)).filter((chat) => isFromProvider(chat) && !exceedsLimits(chat));

  const failedAtSuspects = suspectCalls.filter(hasFailed);
  const errorsAtSuspects = new Set(failedAtSuspects.filter(isProviderError).map(errorKeyOf));
  const failedElsewhere = controls.filter((control) =>
    isProviderError(control) ? isSimilarError(control, errorsAtSuspects, isFromProvider) : hasFailed(control),
  );

  // AISBF retries a failed call unless it is streamed. If only streams failed, a plain chat that passed may have hidden the same error.
  const didOnlyStreamsFail = failedAtSuspects.length > 0 && failedAtSuspects.every(isStreamWithError);
  const comparableControls = didOnlyStreamsFail ? controls.filter(isStream) : controls;
  return {
    atSuspects: { failed: failedAtSuspects, passed: passesAmong(suspectCalls) },
    elsewhere: { failed: failedElsewhere, passed: passesAmong(comparableControls) },
  };
}

/** True if the error that a control got shows that the provider has the same trouble without the suspects. */
function isSimilarError(control: Exchange, errorsAtSuspects: ReadonlySet<string>, isFromProvider: ChatFilter): boolean {
  // The calls at the suspects only exceeded limits, and an error is another kind of failure.
  if (errorsAtSuspects.size === 0) return false;
  // The very same error counts even if the route has several providers that could have written it.
  if (errorsAtSuspects.has(errorKeyOf(control))) return true;
  // A different error also shows that the provider is unreliable, unless the request itself provoked it.
  return isFromProvider(control) && !isErrorAboutRequest(control);
}

/**
 * Returns a filter that applies the limits of these failed test cases to any chat. Most chats have no limits of their own.
 * @example A test case failed because its chat exceeded a limit of 5000 ms.
 * The filter then accepts every chat that took longer, or timed out.
 */
function limitFilterFor(failures: readonly JudgedCase[]): ChatFilter {
  // Without a failed test case there are no limits, and a time-out is the only way to exceed one.
  if (failures.length === 0) return hasTimedOut;
  const maxMs = lowestLimit(failures, 'too-slow');
  const maxTokens = lowestLimit(failures, 'too-expensive');
  const doTimeoutsCount = failures.some((failure) => failedWith(failure, 'too-slow', 'no-answer'));
  // The chats on which the test cases failed always count. A result (`verdict`) cites that chat first in its evidence.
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

const hasTimedOut: ChatFilter = ({ lost: connectionError }) => isTimeout(connectionError ?? '');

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
