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

/** What decides whether a call counts as failed or as passed. */
interface Criteria {
  /** A route may reach several providers. This is true only if no other provider can have written the response. */
  readonly isFromProvider: ChatFilter;
  /** True if the call was too slow or too expensive. */
  readonly exceedsLimits: ChatFilter;
  readonly uncachedCompletions: ReadonlySet<Exchange>;
}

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
  // If the balancer does not say which node served a call, that node may have been a suspect, so the call is no control.
  const controls = otherCalls.filter((chat) => nodeOfChat(chat) !== undefined);

  const criteria: Criteria = {
    isFromProvider: (chat) => possibleRespondersOf(view, chat).join() === provider,
    // If the suspects got errors, only errors and time-outs count. The provider may be slow or expensive too, but that is a separate fault.
    exceedsLimits: suspectCalls.some(isProviderError) ? hasTimedOut : limitFilterFor(failures),
    uncachedCompletions: firstCompletionOfEachPrompt(calls),
  };
  const failedAtSuspects = failuresAmong(suspectCalls, criteria);

  // AISBF retries a failed call unless it is streamed. If only streams failed, a plain chat that passed may have hidden the same error.
  const didOnlyStreamsFail = failedAtSuspects.length > 0 && failedAtSuspects.every(isStreamWithError);
  const comparableControls = didOnlyStreamsFail ? controls.filter(isStream) : controls;
  return {
    atSuspects: { failed: failedAtSuspects, passed: passesAmong(suspectCalls, criteria) },
    elsewhere: { failed: similarFailuresAmong(controls, failedAtSuspects, criteria), passed: passesAmong(comparableControls, criteria) },
  };
}

function failuresAmong(calls: readonly Exchange[], { isFromProvider, exceedsLimits }: Criteria): readonly Exchange[] {
  return calls.filter(isFromProvider).filter((call) => isProviderError(call) || exceedsLimits(call));
}

function passesAmong(calls: readonly Exchange[], { isFromProvider, exceedsLimits, uncachedCompletions }: Criteria): readonly Exchange[] {
  const completed = calls.filter((call) => uncachedCompletions.has(call));
  return completed.filter((call) => isFromProvider(call) && !exceedsLimits(call));
}

/** Returns the controls that failed in the same way as the calls at the suspects, and so show that the suspects are not the cause. */
function similarFailuresAmong(
  controls: readonly Exchange[],
  failedAtSuspects: readonly Exchange[],
  criteria: Criteria,
): readonly Exchange[] {
  const errorsAtSuspects = new Set(failedAtSuspects.filter(isProviderError).map(errorKeyOf));
  return controls.filter((control) => {
    if (!isProviderError(control)) return criteria.isFromProvider(control) && criteria.exceedsLimits(control);
    // The control got an error, which is a similar failure only if the suspects got errors too.
    if (errorsAtSuspects.size === 0) return false;
    if (errorsAtSuspects.has(errorKeyOf(control))) return true;
    // A different error also shows that the provider is unreliable, unless the request itself provoked it.
    return criteria.isFromProvider(control) && !isErrorAboutRequest(control);
  });
}

/** The response to a repeated prompt may have come from a node's cache, and then says nothing about the provider. */
function firstCompletionOfEachPrompt(calls: readonly Exchange[]): ReadonlySet<Exchange> {
  const completed = calls.filter(isCompleted);
  return new Set(uniqBy(completed, ({ request }) => JSON.stringify(request.body)));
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
