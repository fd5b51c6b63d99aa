import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { groupedBy, isUser } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { exchangesWith } from './exchanges.js';

/** With 2 worker processes on a node, the chance that this many requests all reach the same worker is below 1%. */
const MIN_REPEATS = 8;

const isRejected = ({ reading }: ExchangeWithResponse): boolean => reading.refusal === 'unknown-token';

/**
 * True if the path decides whether a node rejects a user's token as unknown: a request that is rejected once is rejected every time.
 * This rules out a single faulty worker process, because identical requests would then get different responses.
 */
export function rejectsUsersByPath(view: RunView, node: string): boolean {
  const identicalRequests = groupedBy(exchangesWith(view, node), ({ request: { method, path, bearer } }) =>
    bearer.kind === 'identity' && isUser(view, bearer.id) ? JSON.stringify([method, path, bearer.id]) : undefined,
  );
  const groupsWithRejection = [...identicalRequests.values()].filter((exchanges) => exchanges.some(isRejected));
  return (
    groupsWithRejection.every((exchanges) => exchanges.every(isRejected)) && groupsWithRejection.some(({ length }) => length >= MIN_REPEATS)
  );
}
