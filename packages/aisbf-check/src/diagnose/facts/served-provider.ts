import { dataString, isNodesOwnError, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';

// A chat over a rotation may be served by any of several providers. Some providers name themselves in their completions, which a result
// records as `servedProvider`. Others never do.

const hasCompleted = (judged: JudgedCase): boolean => dataString(judged, 'meaning') === 'completed';

/**
 * Returns the providers that can be relied on to name themselves: some completion names them, and so does every completion of a route that
 * has no other provider.
 *
 * @example
 * The completions of alpha all name it. Beta is named once, but a direct chat with beta completes without a name. The result is alpha.
 */
export function selfIdentifyingProviders(cases: readonly JudgedCase[]): ReadonlySet<string> {
  const completions = cases.filter(hasCompleted);
  const selfIdentifying = new Set(completions.flatMap((judged) => dataString(judged, 'servedProvider') ?? []));
  for (const judged of completions) {
    const [provider, ...alternatives] = providersOf(judged);
    const isOnlyCandidate = provider !== undefined && alternatives.length === 0;
    if (isOnlyCandidate && dataString(judged, 'servedProvider') === undefined) selfIdentifying.delete(provider);
  }
  return selfIdentifying;
}

/**
 * Returns the providers that may have served a test case. If the completion names its provider, only that provider is returned.
 * If it names none, the `selfIdentifying` providers are ruled out, unless that would leave none. A node's own error involves no provider.
 *
 * @example
 * A rotation of alpha and beta completes without a name, and alpha always names itself. The result is beta.
 */
export function possibleServingProviders(judged: JudgedCase, selfIdentifying: ReadonlySet<string>): readonly string[] {
  if (isNodesOwnError(judged)) return [];
  const served = dataString(judged, 'servedProvider');
  if (served !== undefined) return [served];
  const candidates = [...new Set(providersOf(judged))];
  if (!hasCompleted(judged)) return candidates;
  const anonymousCandidates = candidates.filter((provider) => !selfIdentifying.has(provider));
  return anonymousCandidates.length > 0 ? anonymousCandidates : candidates;
}
