import { difference, groupBy, intersection, sortBy, uniqBy } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { isDenial } from '../../contracts/failure-counts.js';
import { responseView } from '../../contracts/http-response.js';
import { locksInHealth } from '../../contracts/provider-health.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { shownReleaseOn } from '../../engine/node-release.js';
import { globalIdentities, probedNodes } from '../../engine/nodes.js';
import type { RunView } from '../../judge/run-view.js';
import { predatesRevision } from '../../record/probe-revision.js';
import { chatsOf, nodeOfChat, reachableProvidersOf } from './chats.js';
import { sentExchanges } from './exchanges.js';

export interface OwnLock {
  readonly provider: string;
  readonly node: string;
}

/** Returns the locks that a node's `/health` did not list at first, and did list after a chat of the run to that provider. */
function newLocksInHealth(view: RunView): readonly OwnLock[] {
  const reads = sentExchanges(view)
    .filter(hasResponse)
    .flatMap(({ request: { to, path }, http, fromMs }) => {
      if (to.kind !== 'node' || path !== '/health' || http.status !== 200) return [];
      return { node: to.id, fromMs, locked: locksInHealth(responseView(http)).map(({ provider }) => provider) };
    });
  return Object.values(groupBy(reads, ({ node }) => node)).flatMap((ofNode) => {
    const [first, ...later] = sortBy(ofNode, ['fromMs']);
    return uniqBy(later, ({ locked }) => locked.join()).flatMap(({ node, fromMs, locked }) => {
      const earlier = chatsOf(view).filter((chat) => chat.fromMs <= fromMs && (nodeOfChat(chat) ?? node) === node);
      const added = difference(locked, first?.locked ?? []);
      return intersection(added, earlier.flatMap(reachableProvidersOf)).map((provider) => ({ provider, node }));
    });
  });
}

function deniedThroughRoute(chat: Exchange): readonly OwnLock[] {
  const { lastError = '', failedProviders = [] } = chat.reading.meaning;
  const node = nodeOfChat(chat) ?? 'the node behind the balancer';
  return isDenial(quotedStatusIn(lastError)) ? failedProviders.map((provider) => ({ provider, node })) : [];
}

/** True if no node has shown its release and the cluster file states none. */
export const isReleaseAssumed = (view: RunView): boolean =>
  view.ctx.cluster.release === undefined &&
  view.ctx.contract.id !== 'playbook' &&
  probedNodes(view.ctx.cluster).every(({ id }) => shownReleaseOn(view.ctx, view.responses, id) === undefined);

/** Without a global token, a run does not know the health of a node. */
export function mayLockBlindly(view: RunView): boolean {
  const { cluster, contract } = view.ctx;
  if (globalIdentities(cluster).length > 0 || predatesRevision(view.ctx, 13)) return false;
  return contract.quirks.has('denial-locks-provider') || isReleaseAssumed(view);
}

/** Returns the locks that this run may have caused. */
export const ownLocksOf = (view: RunView): readonly OwnLock[] =>
  mayLockBlindly(view) ? chatsOf(view).flatMap(deniedThroughRoute) : newLocksInHealth(view);
