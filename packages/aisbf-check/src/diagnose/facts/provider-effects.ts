import { dataString, isFailedCase, isOfCheck, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { isProviderCode } from './controls.js';

/** True if a cache or database test needs a completed chat, and that chat failed or was skipped to avoid a cooldown. */
function lacksCompletion(testCase: JudgedCase, hasChatFailed: boolean, node: string | undefined): boolean {
  const wasSkipped = testCase.verdict.status === 'not-evaluated' && dataString(testCase, 'because') === 'would-trip-cooldown';
  if (!hasChatFailed && !wasSkipped) return false;
  return isOfCheck(testCase, 'shared-cache', 'shared-database') || (node === undefined && isOfCheck(testCase, 'prefix-isolation'));
}

/** `node` is set if the provider fails on this node only. */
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
