import { dataString, isFailedCase, isOfCheck, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { isProviderCode } from './controls.js';

/**
 * Returns the test cases that a failing provider explains. `onlyOnNode` is set if the provider fails on that node only.
 *
 * @example
 * Beta is down. That explains the failed chats with beta, the chats with beta that were then skipped, and a test of the cache whose chat
 * did not complete. It does not explain a chat with beta whose token was rejected.
 */
export function casesExplainedByProvider(view: RunView, provider: string, onlyOnNode?: string): readonly JudgedCase[] {
  return view.cases.filter((judged) => {
    if (onlyOnNode !== undefined && wasServedByOtherNode(judged, onlyOnNode)) return false;
    const providers = providersOf(judged);
    if (providers.length === 0) return isStoreCaseThatLostItsChat(judged, onlyOnNode);
    return providers.includes(provider) && mayBeProvidersFault(judged);
  });
}

function wasServedByOtherNode(judged: JudgedCase, node: string): boolean {
  const servingNode = servingNodeOf(judged);
  return servingNode !== undefined && servingNode !== node;
}

function mayBeProvidersFault(judged: JudgedCase): boolean {
  // A test case that did not fail counts only if a failure kept it from a result.
  if (!isFailedCase(judged)) return isBlockedByOtherFailure(judged) || neededChatFailed(judged);
  // A provider can cause a rate limit, among other codes. But `by: 'client'` marks the node's own limit on this tool's requests.
  const hitClientRateLimit = dataString(judged, 'by') === 'client';
  return isProviderCode(judged.result.code) && !hitClientRateLimit;
}

/** An inconclusive test case records in `chat` why a chat that it needed did not complete. A refused token is not the provider's fault. */
function neededChatFailed(judged: JudgedCase): boolean {
  if (judged.result.status !== 'unknown') return false;
  const chatProblem = dataString(judged, 'chat');
  return chatProblem !== undefined && chatProblem !== 'refused';
}

/**
 * The checks of the cache and the database watch what a completed chat writes there. True if that chat failed, or was skipped so that the
 * node would not start a cooldown. Such a test case may name no provider, so any failing provider is taken to explain it.
 */
function isStoreCaseThatLostItsChat(judged: JudgedCase, onlyOnNode: string | undefined): boolean {
  const chatWasSkipped = judged.result.status === 'not-evaluated' && dataString(judged, 'because') === 'would-trip-cooldown';
  const lostItsChat = chatWasSkipped || neededChatFailed(judged);
  // The test cases of `prefix-isolation` belong to no node, so only a provider that fails on every node explains them.
  if (isOfCheck(judged, 'prefix-isolation')) return lostItsChat && onlyOnNode === undefined;
  return lostItsChat && isOfCheck(judged, 'shared-cache', 'shared-database');
}
