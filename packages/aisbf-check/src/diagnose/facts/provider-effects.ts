import { dataString, isFailedCase, isOfCheck, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { isProviderCode } from './controls.js';

/**
 * True if a cache or database test needs a completed chat and got none. Either the chat failed, or the run skipped it because one more
 * failure would make the node pause the provider (cooldown).
 * @param node is set if the provider fails on this node only. A `prefix-isolation` test does not count then.
 */
function lacksCompletion(testCase: JudgedCase, hasChatFailed: boolean, node: string | undefined): boolean {
  const wasSkipped = testCase.verdict.status === 'not-evaluated' && dataString(testCase, 'because') === 'would-trip-cooldown';
  if (!hasChatFailed && !wasSkipped) return false;
  return isOfCheck(testCase, 'shared-cache', 'shared-database') || (node === undefined && isOfCheck(testCase, 'prefix-isolation'));
}

/**
 * Returns the test cases that a provider's failure explains: its failed or skipped chats, and the tests that needed a chat.
 * @param node is set if the provider fails on this node only
 */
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
    const wasCausedByClient = dataString(testCase, 'by') === 'client';
    if (isFailedCase(testCase)) return isProviderCode(testCase.verdict.code) && !wasCausedByClient;
    return isBlockedByOtherFailure(testCase) || hasChatFailed;
  });
}
