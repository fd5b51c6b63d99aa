import { failed, isOfCheck, providersOf, servedNode, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isBlocked } from './consequences.js';
import { isProviderCode } from './controls.js';

/** Checks that had to go without a completion and do not say over which provider; a neighbour's only where no node is blamed. */
function withoutChat(testCase: JudgedCase, chatGone: boolean, node: string | undefined): boolean {
  const spared = testCase.verdict.status === 'not-evaluated' && text(testCase, 'because') === 'would-trip-cooldown';
  if (!chatGone && !spared) return false;
  return isOfCheck(testCase, 'shared-cache', 'shared-database') || (node === undefined && isOfCheck(testCase, 'prefix-isolation'));
}

/** Test cases over a provider that its failure accounts for: chats that failed or were not sent, and what had to go without a completion. */
export function overProvider(view: RunView, provider: string, node?: string): readonly JudgedCase[] {
  return view.cells.filter((testCase) => {
    const place = servedNode(testCase);
    if (node !== undefined && place !== undefined && place !== node) return false;
    const reach = providersOf(testCase);
    const chatGone = testCase.verdict.status === 'unknown' && text(testCase, 'chat') !== undefined && text(testCase, 'chat') !== 'refused';
    if (reach.length === 0) return withoutChat(testCase, chatGone, node);
    if (!reach.includes(provider)) return false;
    if (failed(testCase)) return isProviderCode(testCase.verdict.code) && text(testCase, 'by') !== 'client';
    return isBlocked(testCase) || chatGone;
  });
}
