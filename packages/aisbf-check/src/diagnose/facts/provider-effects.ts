import { failed, isOfCheck, providersOf, servedNode, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isBlocked } from './consequences.js';
import { isProviderCode } from './controls.js';

/** True if the test case lacked a completion that it needs and names no provider. `prefix-isolation` counts only if no node is blamed. */
function lacksCompletion(testCase: JudgedCase, hasChatFailed: boolean, node: string | undefined): boolean {
  const wasSkipped = testCase.verdict.status === 'not-evaluated' && text(testCase, 'because') === 'would-trip-cooldown';
  if (!hasChatFailed && !wasSkipped) return false;
  return isOfCheck(testCase, 'shared-cache', 'shared-database') || (node === undefined && isOfCheck(testCase, 'prefix-isolation'));
}

/** Returns the test cases that a provider's failure explains, optionally on one node: failed or skipped chats, and those that needed a chat. */
export function casesExplainedByProvider(view: RunView, provider: string, node?: string): readonly JudgedCase[] {
  return view.cells.filter((testCase) => {
    const servingNode = servedNode(testCase);
    if (node !== undefined && servingNode !== undefined && servingNode !== node) return false;
    const providers = providersOf(testCase);
    const hasChatFailed =
      testCase.verdict.status === 'unknown' && text(testCase, 'chat') !== undefined && text(testCase, 'chat') !== 'refused';
    if (providers.length === 0) return lacksCompletion(testCase, hasChatFailed, node);
    if (!providers.includes(provider)) return false;
    if (failed(testCase)) return isProviderCode(testCase.verdict.code) && text(testCase, 'by') !== 'client';
    return isBlocked(testCase) || hasChatFailed;
  });
}
