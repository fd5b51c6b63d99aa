import { type Denial, denialOf } from '../../contracts/denials.js';
import { responseView } from '../../contracts/http-response.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './exchanges.js';
import { misspeltModelOf } from './logged-model.js';

/** Returns why a node turned the caller of a test case away. A node words an unknown spelling of a model like a missing role. */
export function denialOfCase(view: RunView, testCase: JudgedCase): Denial | undefined {
  const exchange = decisiveExchange(view, testCase);
  const isOfNode = exchange !== undefined && !exchange.reading.isFromGateway && misspeltModelOf(view, testCase) === undefined;
  return isOfNode ? denialOf(responseView(exchange.http)) : undefined;
}
