import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { groupedBy, isUser } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { exchangesWith } from './gateway-responses.js';

/** With 2 worker processes on a node, this many identical requests all reach the same worker in less than 1% of runs. */
const MIN_REPEATS = 8;

const isRejected = ({ reading }: ExchangeWithResponse): boolean => reading.refusal === 'unknown-token';

/**
 * True if a node rejects a user's token as unknown on some paths, every time. That rules out a single faulty worker process, with which
 * identical requests would get different responses.
 */
export function rejectsUsersByPath(view: RunView, node: string): boolean {
  const equalRequests = groupedBy(exchangesWith(view, node), ({ request: { method, path, bearer } }) =>
    bearer.kind === 'identity' && isUser(view, bearer.id) ? JSON.stringify([method, path, bearer.id]) : undefined,
  );
  const rejected = [...equalRequests.values()].filter((exchanges) => exchanges.some(isRejected));
  return rejected.every((exchanges) => exchanges.every(isRejected)) && rejected.some(({ length }) => length >= MIN_REPEATS);
}
