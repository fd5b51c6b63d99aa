import { groupBy, uniq } from 'es-toolkit';
import { httpExchanges } from '../../contracts/exchange.js';
import type { Responses } from '../judging.js';

/** True if equal API requests through the balancer got equal statuses, and none failed. Otherwise a fault is not one of the dashboard alone. */
export function servesApiSteadily(responses: Responses): boolean {
  const exchanges = httpExchanges(responses.all()).filter(
    ({ request }) => request.to.kind === 'balancer' && request.method === 'GET' && !request.path.startsWith('/dashboard'),
  );
  const groups = Object.values(groupBy(exchanges, ({ request }) => JSON.stringify([request.path, request.bearer])));
  const hasFailed = exchanges.some(({ http }) => http === undefined || http.status >= 500);
  return !hasFailed && groups.every((equal) => uniq(equal.map(({ http }) => http?.status)).length === 1);
}
