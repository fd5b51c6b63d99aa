import { dataString, isFailedCase, isOfCheck, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { isProviderCode } from './controls.js';

/**
 * True if a cache or database test lacked the completed chat that it needs: the chat failed, or was skipped to avoid a provider cooldown.
 * @param node the node that the failure is limited to, if any. A `prefix-isolation` test counts only without such a limit.
 */
function lacksCompletion(testCase: JudgedCase, hasChatFailed: boolean, node: string | undefined): boolean {
  const wasSkipped = testCase.verdict.status === 'not-evaluated' && dataString(testCase, 'because') === 'would-trip-cooldown';
  if (!hasChatFailed && !wasSkipped) return false;
  return isOfCheck(testCase, 'shared-cache', 'shared-database') || (node === undefined && isOfCheck(testCase, 'prefix-isolation'));
}

/** Returns the test cases that a provider's failure explains, optionally on one node: failed or skipped chats, and those that needed a chat. */
export function casesExplainedByProvider(view: RunView, provider: string, node?: string): readonly JudgedCase[] {
  return view.cells.filter((testCase) => {
    const servingNode = servingNodeOf(testCase);
    const wasServedElsewhere = node !== undefined && servingNode !== undefined && servingNode !== node;
    if (wasServedElsewhere) return false;
    const providers = providersOf(testCase);
    // An inconclusive test case records in `chat` why its chat did not complete. A refused token is not the provider's fault.
    const chatProblem = dataString(testCase, 'chat');
    const hasChatFailed = testCase.verdict.status === 'unknown' && chatProblem !== undefined && chatProblem !== 'refused';
    if (providers.length === 0) return lacksCompletion(testCase, hasChatFailed, node);
    if (!providers.includes(provider)) return false;
    if (isFailedCase(testCase)) return isProviderCode(testCase.verdict.code) && dataString(testCase, 'by') !== 'client';
    return isBlockedByOtherFailure(testCase) || hasChatFailed;
  });
}
