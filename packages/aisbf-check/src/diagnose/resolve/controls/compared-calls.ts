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

export interface Calls {
  readonly failed: readonly Exchange[];
  readonly passed: readonly Exchange[];
}

/** All calls to one provider that were sent: those that involve the suspects, and the others. */
export interface ComparedCalls {
  readonly inside: Calls;
  readonly outside: Calls;
}

function isAboutRequest(chat: Exchange): boolean {
  const errorClass = classifyError(errorFieldsOf(chat));
  return errorClass !== undefined && ERROR_ADVICE[errorClass].isAboutRequest === true;
}

/** Most calls have no test case, so they are held to the limits that these failures exceeded. */
function exceedsLimitsOf(failures: readonly JudgedCase[]): (chat: Exchange) => boolean {
  const limitOf = (code: 'too-slow' | 'too-expensive'): number =>
    Math.min(...failures.filter((failure) => failedWith(failure, code)).map((failure) => dataNumber(failure, 'max') || Infinity));
  const [maxMs, maxTokens] = [limitOf('too-slow'), limitOf('too-expensive')];
  // A chat that tests a member of a route has no test case that could have failed.
  const areLate = failures.length === 0 || failures.some((failure) => failedWith(failure, 'too-slow', 'no-answer'));
  const decisiveKeys = new Set(failures.map(({ verdict }) => verdict.evidence[0]));
  return ({ request, lost, tookMs, reading }) =>
    decisiveKeys.has(request.key) || (areLate && isTimeout(lost ?? '')) || tookMs > maxMs || (reading.meaning.totalTokens ?? 0) > maxTokens;
}

/** @param failures the failed test cases of the claims that suspect what `isInside` selects */
export function compareCalls(
  view: RunView,
  provider: string,
  failures: readonly JudgedCase[],
  isInside: (chat: Exchange) => boolean,
): ComparedCalls {
  const calls = chatsOf(view).filter(
    (chat) => reachableProvidersOf(chat).includes(provider) && (isInside(chat) || !brokenNodes(view).has(nodeOfChat(chat) ?? '')),
  );
  const isProviders = (chat: Exchange): boolean => possibleRespondersOf(view, chat).join() === provider;
  const [inside, others] = partition(calls, isInside);
  // An error is another fault than a high price or a delay, which the provider may have too.
  const exceedsLimits = exceedsLimitsOf(inside.some(isProviderError) ? [] : failures);
  // A balancer that names no node may have chosen a suspect.
  const outside = others.filter((chat) => nodeOfChat(chat) !== undefined);
  const failedInside = inside.filter((chat) => isProviders(chat) && (isProviderError(chat) || exceedsLimits(chat)));
  const errors = new Set(failedInside.filter(isProviderError).map(errorKeyOf));
  const failsAlike = (chat: Exchange): boolean =>
    isProviderError(chat)
      ? errors.has(errorKeyOf(chat)) || (errors.size > 0 && isProviders(chat) && !isAboutRequest(chat))
      : isProviders(chat) && exceedsLimits(chat);
  // A node retries a plain call after an error status, and so would hide there what a stream shows.
  const needsStreams =
    failedInside.length > 0 &&
    failedInside.every((chat) => isEmptyStream(chat) || (chat.request.chat?.stream && providerStatusOf(chat) > 0));
  // The response to a repeated prompt may have come from a cache.
  const fresh = new Set(uniqBy(calls.filter(isCompleted), ({ request }) => JSON.stringify(request.body)));
  const passes = (chat: Exchange): boolean => fresh.has(chat) && isProviders(chat) && !exceedsLimits(chat);
  const isControl = (chat: Exchange): boolean => passes(chat) && (!needsStreams || chat.request.chat?.stream === true);
  return {
    inside: { failed: failedInside, passed: inside.filter(passes) },
    outside: { failed: outside.filter(failsAlike), passed: outside.filter(isControl) },
  };
}
