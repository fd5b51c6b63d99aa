import { uniqBy } from 'es-toolkit';
import { type ExchangeWithResponse, hasResponse } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { locksInHealth, providerHealth } from '../../contracts/provider-health.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { nodeOfChat } from './chats.js';
import { sentExchanges } from './exchanges.js';
import { isUsersProvider } from './provider-calls.js';

/** A node has stopped calling a provider that returned 401 or 403 (docs/internals/aisbf E3). */
export interface ProviderLock {
  readonly provider: string;
  /** It is undefined if only the balancer showed the lock, and did not name the node. */
  readonly node: string | undefined;
  /** The provider's status that caused the lock, if `/health` gives it. */
  readonly status?: number | undefined;
  readonly shownBy: ExchangeWithResponse;
}

/** `/health` puts the user's number before a user's own provider. A declared route names that provider without it. */
function declaredNameOf(view: RunView, listed: string): string {
  const id = listed.replace(/^u\d+:/, '');
  return isUsersProvider(view, id) ? id : listed;
}

function locksIn(view: RunView, shownBy: ExchangeWithResponse): readonly ProviderLock[] {
  const { request, http, reading } = shownBy;
  const seen = { node: nodeOfChat(shownBy), shownBy };
  if (request.path === '/health')
    return locksInHealth(responseView(http)).map(({ provider, status }) => ({ provider: declaredNameOf(view, provider), status, ...seen }));
  if (request.path === providerHealth.path)
    return providerHealth.read(responseView(http))?.locked.map((provider) => ({ provider, ...seen })) ?? [];
  const { provider } = request.factors;
  return http.status === 424 && provider !== undefined && reading.meaning.isLocked ? [{ provider, ...seen }] : [];
}

/** After a change of the key, `/health` shows the lock until the node is next asked for that provider. */
function hasEnded({ provider, node, shownBy }: ProviderLock, later: ExchangeWithResponse): boolean {
  const { request, http, reading, toMs } = later;
  if (node === undefined || nodeOfChat(later) !== node || toMs < shownBy.fromMs) return false;
  if (request.path === providerHealth.path) return providerHealth.read(responseView(http))?.available.includes(provider) === true;
  return request.factors.provider === provider && reading.meaning.code === 'completed';
}

/** Returns one lock for each provider and node. A rotation's error is no proof, because it words a lock as it words a cooldown. */
export const providerLocksOf = memoizePerObject((view: RunView): readonly ProviderLock[] => {
  const exchanges = sentExchanges(view)
    .filter((exchange) => exchange.request.to.kind !== 'neighbour')
    .filter(hasResponse);
  const locks = exchanges
    .flatMap((exchange) => locksIn(view, exchange))
    .filter((lock) => !exchanges.some((later) => hasEnded(lock, later)));
  const isSeenOnNode = (provider: string): boolean => locks.some((lock) => lock.provider === provider && lock.node !== undefined);
  const withStatusFirst = locks.toSorted((a, b) => Number(a.status === undefined) - Number(b.status === undefined));
  return uniqBy(
    withStatusFirst.filter(({ provider, node }) => node !== undefined || !isSeenOnNode(provider)),
    ({ provider, node }) => JSON.stringify([provider, node]),
  );
});
