import { dataString, isNodesOwnError, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';

// Works out which AI provider served a chat, when its route could have used several.

const hasCompleted = (testCase: JudgedCase): boolean => dataString(testCase, 'meaning') === 'completed';

/** Returns the providers that identify themselves in all their completions. Some provider APIs do not. */
export function selfIdentifyingProviders(cases: readonly JudgedCase[]): ReadonlySet<string> {
  const completions = cases.filter(hasCompleted);
  const selfIdentifying = new Set(completions.flatMap((testCase) => dataString(testCase, 'servedProvider') ?? []));
  for (const testCase of completions) {
    const [only, ...others] = providersOf(testCase);
    // A completion without a name, from the only possible provider, proves that this provider does not always identify itself.
    if (only !== undefined && others.length === 0 && dataString(testCase, 'servedProvider') === undefined) selfIdentifying.delete(only);
  }
  return selfIdentifying;
}

/**
 * Returns the providers that may have served a test case. If the completion names its provider, that is the only one. If it names none, the
 * providers in `named` are ruled out, because they always identify themselves.
 */
export function possibleServingProviders(testCase: JudgedCase, named: ReadonlySet<string>): readonly string[] {
  if (isNodesOwnError(testCase)) return [];
  const served = dataString(testCase, 'servedProvider');
  if (served !== undefined) return [served];
  const candidates = [...new Set(providersOf(testCase))];
  const unnamed = hasCompleted(testCase) ? candidates.filter((provider) => !named.has(provider)) : [];
  return unnamed.length > 0 ? unnamed : candidates;
}
