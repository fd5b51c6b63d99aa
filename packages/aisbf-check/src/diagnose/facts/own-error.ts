import { directCasesOn, failed } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './gateway-responses.js';
import { overProvider } from './over-provider.js';

/** The error that a result rests on, as it was said. */
function errorOf(view: RunView, testCase: JudgedCase): readonly string[] {
  const http = decisiveExchange(view, testCase)?.http;
  return http === undefined || http.status < 400 ? [] : [`${http.status} ${http.body}`];
}

const needsNoProvider = ({ factors }: JudgedCase): boolean => factors.provider === undefined && factors.candidates === undefined;

/** Whether a node returns the same error where it needs no provider: then it is no sign that this provider is out of its reach. */
export function isOwnError(view: RunView, node: string, provider: string): boolean {
  const own = new Set(
    directCasesOn(view, node)
      .filter((testCase) => failed(testCase) && needsNoProvider(testCase))
      .flatMap((testCase) => errorOf(view, testCase)),
  );
  const errors = overProvider(view, provider, node)
    .filter(failed)
    .flatMap((testCase) => errorOf(view, testCase));
  return errors.length > 0 && errors.every((error) => own.has(error));
}
