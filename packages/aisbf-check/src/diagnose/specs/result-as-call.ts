import { isEqual, uniqBy } from 'es-toolkit';
import type { ModelRef } from '../../contracts/contract.js';
import type { Exchange } from '../../contracts/exchange.js';
import { isUnservedPath } from '../../contracts/unserved-path.js';
import { mayLackRole, rootListing } from '../../engine/chat/role.js';
import { hasCode, identityOf, isFailedCase, isPassedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import type { Spec } from '../../model/spec.js';
import type { TestResult } from '../../model/test-result.js';
import { chatsOf, decisiveChat, isProviderError, modelOfChat, reachableProvidersOf } from '../facts/chats.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { misspeltModelOf } from '../facts/logged-model.js';
import { jsonFrom } from '../facts/node-listings.js';
import { timedOut } from '../facts/node-states.js';
import { commonPermanentCause, isCompleted } from '../facts/provider-calls.js';
import { hasError, isResponseWrittenByNode } from '../facts/spec-cases.js';
import { cachedResponseOf } from './cached-responses.js';
import type { SpecWithRoute } from './spec-route.js';

// A spec has its own prompt and expectations. So its chat can fail although the route (the model that
// it calls) works. This file decides what the test of a spec says about the route itself: that it works, that it fails, or nothing.

/**
 * Translates the result of a spec's test into the result of a plain call of its route. Returns undefined if it says nothing about the route.
 *
 * @param completesSomewhere whether the same identity got a completion for this spec from any node, or through the balancer
 * @example A completion with the wrong text gives a pass. A 500 on aisbf-2, while aisbf-1 completes the chat, stays a failure.
 * A 400 with which the provider rejects the spec's image on every node gives undefined.
 */
export function resultAsCall(
  view: RunView,
  { spec, model }: SpecWithRoute,
  judged: JudgedCase,
  completesSomewhere: boolean,
): TestResult | undefined {
  const result = judged.result;
  const identity = identityOf(view, judged.test.identity);
  // A test that sends no token, or uses a dashboard login, is not how an application calls a route.
  if (identity === undefined) return undefined;
  if (gotCompletion(view, judged)) return { ...result, status: 'pass', code: 'ok' };
  // A skipped or inconclusive test is just as skipped or inconclusive as a call.
  if (!isFailedCase(judged)) return result;
  if (failedForReasonOfSpec(view, spec, judged)) return undefined;

  // A request that completes on another node is valid, so its failure here counts against the cluster.
  if (completesSomewhere) return result;

  // The chat completed nowhere, so the request itself may be at fault. Without a recorded chat nothing shows that, and the failure stays.
  const chat = decisiveChat(view, judged);
  if (chat === undefined) return result;
  if (failsByItsContent(view, chat) || mayBeMiswritten(spec, chat)) return undefined;
  return mayLackRole({ identity, model }, result, chat.http) ? explainUnknownRoute(view, model, result) : result;
}

const missedOnlyExpectation = (judged: JudgedCase): boolean => !hasError(judged);

/** True if the test got a well-formed completion, even one that was too slow or had the wrong content. */
export function gotCompletion(view: RunView, judged: JudgedCase): boolean {
  if (isPassedCase(judged)) return true;
  const chat = decisiveChat(view, judged);
  if (chat === undefined || !isCompleted(chat)) return false;
  return missedOnlyExpectation(judged) || hasCode(judged, 'too-slow');
}

/** True for a failure that a plain, short chat to the same route would not have had. */
function failedForReasonOfSpec(view: RunView, spec: Spec, judged: JudgedCase): boolean {
  if (missedOnlyExpectation(judged)) return true;
  const setsOwnTimeout = spec.steps.some(({ timeoutMs }) => timeoutMs !== undefined);
  if (setsOwnTimeout && timedOut(judged)) return true;
  // The node reacted to this very request: it blocked the prompt, for example, or split it into parts.
  if (isResponseWrittenByNode(view, judged)) return true;
  const exchange = decisiveExchange(view, judged);
  if (exchange !== undefined && isUnservedPath(exchange)) return true;
  const gotCachedResponse = cachedResponseOf(view, judged) !== undefined;
  const hasMisspeltModel = misspeltModelOf(view, judged) !== undefined;
  return gotCachedResponse || hasMisspeltModel;
}

const CONTENT_ERRORS_OF_PROVIDER: readonly ReturnType<typeof commonPermanentCause>[] = ['bad-request', 'too-large', 'content-policy'];
/** These are Bad Request, Content Too Large and Unprocessable Content. */
const CONTENT_STATUSES = [400, 413, 422];

function errorBlamesContent(chat: Exchange): boolean {
  const { author, meaning, status = 0 } = chat.reading;
  if (author === 'provider') return CONTENT_ERRORS_OF_PROVIDER.includes(commonPermanentCause([chat]));
  // AISBF also uses 400 for errors that are not about the content, such as an unknown rotation. Those have codes of their own.
  const isUnrecognizedError = meaning.code === 'garbage';
  return isUnrecognizedError && CONTENT_STATUSES.includes(status);
}

/** Returns one completed chat of the run for each pair of model and identity. */
const completedChats = memoizePerObject((view: RunView) => {
  const completed = chatsOf(view).filter(isCompleted);
  return uniqBy(completed, (chat) => `${modelOfChat(chat)} ${chat.request.factors.identity}`);
});

/** True if a completed chat shows that the route of a failed chat works, or at least the provider that returned the error. */
function showsRouteWorks(completed: Exchange, failed: Exchange): boolean {
  const { identity, provider: workingProvider } = completed.request.factors;
  const isSameCall = modelOfChat(completed) === modelOfChat(failed) && identity === failed.request.factors.identity;
  if (isSameCall) return true;
  // A chat with another model or identity counts only if its provider is the one that returned the error.
  const canReachOnlyThatProvider = isEqual(reachableProvidersOf(failed), [workingProvider]);
  return canReachOnlyThatProvider && isProviderError(failed);
}

/** True if the error says that the content of the request is at fault, or if a chat with other content completed on the same route. */
function failsByItsContent(view: RunView, chat: Exchange): boolean {
  return errorBlamesContent(chat) || completedChats(view).some((completed) => showsRouteWorks(completed, chat));
}

/** In a `request:` step, the user writes the path and the headers by hand. A status below 500 may then be the user's mistake. */
function mayBeMiswritten(spec: Spec, { reading: { status } }: Exchange): boolean {
  const isWrittenByHand = spec.steps.some(({ action }) => action.kind === 'request');
  const isBelowServerErrors = status !== undefined && status < 500;
  return isWrittenByHand && isBelowServerErrors;
}

/**
 * AISBF gives the same refusal if a provider is missing and if a user without the role `admin` calls a global route. `GET /` lists the
 * global routes, and so tells the two apart. Returns undefined if no node responded to it, as the route may then be fine.
 */
function explainUnknownRoute(view: RunView, model: ModelRef, result: TestResult): TestResult | undefined {
  const rootPath = view.ctx.contract.endpoints.root.path;
  const rootResponses = probedNodesOf(view).flatMap((node) => jsonFrom(view, node, rootPath) ?? []);
  if (rootResponses.length === 0) return undefined;
  const routeExists = rootResponses.some((json) => rootListing(json).has(model));
  return routeExists ? { ...result, code: 'role-missing' } : result;
}
