import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { isUser, mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { exchangesWith } from './exchanges.js';

/** With 2 worker processes on a node, the chance that this many requests all reach the same worker is below 1%. */
const MIN_REPEATS = 8;

const isRejected = ({ reading }: ExchangeWithResponse): boolean => reading.refusal === 'unknown-token';

/**
 * When a node rejects users' tokens as unknown in only some requests, either the path or the worker process makes the difference.
 * True if it is the path: each request that was rejected once was rejected every time, and one of them was repeated often enough.
 * With one faulty worker process, identical requests would get different responses.
 *
 * @example
 * aisbf-3 rejects all 8 of alice's requests for one path: true. If it accepted 1 of the 8: false.
 */
export function rejectsUsersByPath(view: RunView, node: string): boolean {
  const groups = identicalUserRequestsTo(view, node);
  const groupsWithRejection = groups.filter((exchanges) => exchanges.some(isRejected));
  const isConsistent = groupsWithRejection.flat().every(isRejected);
  const wasRepeatedEnough = groupsWithRejection.some((exchanges) => exchanges.length >= MIN_REPEATS);
  return isConsistent && wasRepeatedEnough;
}

/** Groups the requests that carried a user's token by method, path and user. */
function identicalUserRequestsTo(view: RunView, node: string): readonly (readonly ExchangeWithResponse[])[] {
  const groups = mapByKnownKey(exchangesWith(view, node), ({ request: { method, path, bearer } }) => {
    if (bearer.kind !== 'identity' || !isUser(view, bearer.id)) return undefined;
    return JSON.stringify([method, path, bearer.id]);
  });
  return [...groups.values()];
}
