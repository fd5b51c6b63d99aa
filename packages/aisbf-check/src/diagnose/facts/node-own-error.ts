import { directCasesOn, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './exchanges.js';
import { casesExplainedByProvider } from './provider-effects.js';

/**
 * Decides whether the node itself, and not the provider, causes the errors of the node's chats with this provider.
 * The proof is that the node returns the very same errors to requests that need no provider.
 *
 * @example
 * On aisbf-3, chats with beta get `500 Internal Server Error`, and so does `GET /api/rotations`. The node is the cause.
 */
export function isCausedByNodeItself(view: RunView, node: string, provider: string): boolean {
  const chatErrors = errorsOf(view, casesExplainedByProvider(view, provider, node));
  const errorsWithoutProvider = new Set(errorsOf(view, directCasesOn(view, node).filter(needsNoProvider)));
  return chatErrors.length > 0 && chatErrors.every((error) => errorsWithoutProvider.has(error));
}

/** True if the test case names neither a provider nor `candidates`, the providers among which its route chooses. */
const needsNoProvider = ({ factors }: JudgedCase): boolean => factors.provider === undefined && factors.candidates === undefined;

/** Returns the status and body of each 4xx or 5xx response that made one of these test cases fail. */
function errorsOf(view: RunView, cases: readonly JudgedCase[]): readonly string[] {
  const responses = cases.filter(isFailedCase).flatMap((failure) => decisiveExchange(view, failure)?.http ?? []);
  const errors = responses.filter(({ status }) => status >= 400);
  return errors.map(({ status, body }) => `${status} ${body}`);
}
