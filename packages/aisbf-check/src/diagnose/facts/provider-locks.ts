import { uniq, uniqBy } from 'es-toolkit';
import { type ExchangeWithResponse, hasResponse } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { locksInHealth, providerHealth } from '../../contracts/provider-health.js';
import { declaredModels } from '../../engine/chat/members.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { nodeOfChat } from './chats.js';
import { sentExchanges } from './exchanges.js';

/** A node has stopped calling a provider that returned 401 or 403 (docs/internals/aisbf E3). */
export interface ProviderLock {
  readonly provider: string;
  /** It is undefined if only the balancer showed the lock, and did not name the node. */
  readonly node: string | undefined;
  /** The provider's status that caused the lock, if `/health` gives it. */
  readonly status?: number | undefined;
  readonly shownBy: ExchangeWithResponse;
}

/** `/health` puts the user's number before a user's own provider. */
const USER_PREFIX = /^u\d+:/;

/** A route or a spec names a user's own provider without that number. */
function declaredNameOf(view: RunView, listed: string): string {
  const id = listed.replace(USER_PREFIX, '');
  return declaredModels(view.ctx).some((model) => model.kind === 'user-provider' && model.id === id) ? id : listed;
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
const allLocksOf = memoizePerObject((view: RunView): readonly ProviderLock[] => {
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

/** Returns the locks of the shared providers, and of those own providers of users that a route or a spec calls. */
export const providerLocksOf = (view: RunView): readonly ProviderLock[] =>
  allLocksOf(view).filter(({ provider }) => !USER_PREFIX.test(provider));

/** Returns the locks of the other own providers of users. Only such a user can replace the key. */
export const undeclaredUserLocksOf = (view: RunView): readonly ProviderLock[] =>
  allLocksOf(view).filter(({ provider }) => USER_PREFIX.test(provider));

/** Returns the nodes whose `/health` has responded, and those of them that have listed any lock. */
export function healthOfNodes(view: RunView): Readonly<Record<'read' | 'degraded', readonly string[]>> {
  const reads = sentExchanges(view)
    .filter(hasResponse)
    .filter(({ request, http }) => request.to.kind === 'node' && request.path === '/health' && http.status === 200);
  const nodesOf = (some: typeof reads): readonly string[] => uniq(some.flatMap((read) => nodeOfChat(read) ?? [])).toSorted();
  return { read: nodesOf(reads), degraded: nodesOf(reads.filter(({ http }) => locksInHealth(responseView(http)).length > 0)) };
}
