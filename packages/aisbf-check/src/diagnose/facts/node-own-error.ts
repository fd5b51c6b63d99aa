import { directCasesOn, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './exchanges.js';
import { casesExplainedByProvider } from './provider-effects.js';

function errorOf(view: RunView, testCase: JudgedCase): readonly string[] {
  const http = decisiveExchange(view, testCase)?.http;
  return http === undefined || http.status < 400 ? [] : [`${http.status} ${http.body}`];
}

const needsNoProvider = ({ factors }: JudgedCase): boolean => factors.provider === undefined && factors.candidates === undefined;

/**
 * True if the node itself, and not the provider, causes the errors of its chats with this provider.
 * The proof is that the node returns the same errors to requests that need no provider.
 */
export function isCausedByNodeItself(view: RunView, node: string, provider: string): boolean {
  const errorsWithoutProvider = new Set(
    directCasesOn(view, node)
      .filter((testCase) => isFailedCase(testCase) && needsNoProvider(testCase))
      .flatMap((testCase) => errorOf(view, testCase)),
  );
  const errors = casesExplainedByProvider(view, provider, node)
    .filter(isFailedCase)
    .flatMap((testCase) => errorOf(view, testCase));
  return errors.length > 0 && errors.every((error) => errorsWithoutProvider.has(error));
}
