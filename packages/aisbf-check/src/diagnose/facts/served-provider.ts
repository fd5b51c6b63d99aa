import { isNodesOwnError, providersOf, text } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';

const hasCompleted = (testCase: JudgedCase): boolean => text(testCase, 'meaning') === 'completed';

/** Providers that are named in each of their completions, as far as the test cases tell: some APIs do not say who responded. */
export function namedProviders(cases: readonly JudgedCase[]): ReadonlySet<string> {
  const completions = cases.filter(hasCompleted);
  const named = new Set(completions.flatMap((testCase) => text(testCase, 'servedProvider') ?? []));
  for (const testCase of completions) {
    const [only, ...others] = providersOf(testCase);
    if (only !== undefined && others.length === 0 && text(testCase, 'servedProvider') === undefined) named.delete(only);
  }
  return named;
}

/**
 * The providers that a test case met. A completion that names its provider met that one, whatever else its rotation could have reached; one that names
 * none met one of those that are not always named.
 */
export function metProviders(testCase: JudgedCase, named: ReadonlySet<string>): readonly string[] {
  if (isNodesOwnError(testCase)) return [];
  const served = text(testCase, 'servedProvider');
  if (served !== undefined) return [served];
  const candidates = [...new Set(providersOf(testCase))];
  const unnamed = hasCompleted(testCase) ? candidates.filter((provider) => !named.has(provider)) : [];
  return unnamed.length > 0 ? unnamed : candidates;
}
