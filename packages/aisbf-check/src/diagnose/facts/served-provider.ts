import { dataString, isNodesOwnError, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';

const hasCompleted = (testCase: JudgedCase): boolean => dataString(testCase, 'meaning') === 'completed';

/** Returns the providers that identify themselves in all their completions. Some provider APIs do not. */
export function selfIdentifyingProviders(cases: readonly JudgedCase[]): ReadonlySet<string> {
  const completions = cases.filter(hasCompleted);
  const selfIdentifying = new Set(completions.flatMap((testCase) => dataString(testCase, 'servedProvider') ?? []));
  for (const testCase of completions) {
    const [provider, ...alternatives] = providersOf(testCase);
    const isOnlyCandidate = provider !== undefined && alternatives.length === 0;
    // Only this provider can have served the chat. If the completion has no name, the provider does not always identify itself.
    if (isOnlyCandidate && dataString(testCase, 'servedProvider') === undefined) selfIdentifying.delete(provider);
  }
  return selfIdentifying;
}

/**
 * Returns the providers that may have served a test case. If the completion names its provider, only that provider is returned.
 * If the completion names no provider, the `selfIdentifying` providers are ruled out.
 */
export function possibleServingProviders(testCase: JudgedCase, selfIdentifying: ReadonlySet<string>): readonly string[] {
  if (isNodesOwnError(testCase)) return [];
  const served = dataString(testCase, 'servedProvider');
  if (served !== undefined) return [served];
  const candidates = [...new Set(providersOf(testCase))];
  const anonymousCandidates = hasCompleted(testCase) ? candidates.filter((provider) => !selfIdentifying.has(provider)) : [];
  return anonymousCandidates.length > 0 ? anonymousCandidates : candidates;
}
