import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { globalIdentities, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, asNobody, getRequest } from '../../../engine/probes/http.js';
import { mayFetchProviderKeys } from '../../../engine/provider-keys.js';
import { saltedSeed } from '../../../model/cache-marker.js';
import { digest } from '../../../model/key.js';
import type { Bearer, HttpRequest } from '../../../model/probe-request.js';

/** A path that one client may read and others may not. */
export interface ProtectedPath {
  readonly path: string;
  readonly owner: Identity;
  /** The clients that nodes reject on this path. */
  readonly others: readonly Bearer[];
}

function protectedPath(path: string, owner: Identity, otherIdentity: Identity | undefined): ProtectedPath {
  const others = otherIdentity === undefined ? [asNobody] : [asNobody, asIdentity(otherIdentity.id)];
  return { path, owner, others };
}

/**
 * Listings are used because they return 200, which caches store. The listings of real users are never read: after such a read, a node
 * ignores changes to that user's configuration until it restarts.
 */
export function protectedPaths(ctx: CheckContext): readonly ProtectedPath[] {
  const { cluster, contract } = ctx;
  const [globalIdentity] = globalIdentities(cluster);
  const users = userIdentities(cluster);
  const testUser = users.find(({ harness }) => harness === true);
  const paths: ProtectedPath[] = [];
  if (globalIdentity !== undefined) paths.push(protectedPath(contract.endpoints.rotations.path, globalIdentity, users[0]));
  // The providers of an administrator come with API keys.
  const listing = mayFetchProviderKeys(ctx, cluster.entry?.url) ? 'providers' : 'autoselects';
  if (testUser?.username !== undefined)
    paths.push(protectedPath(`/api/u/${encodeURIComponent(testUser.username)}/${listing}`, testUser, globalIdentity));
  return paths;
}

const QUERY_DIGEST_LENGTH = 12;

/** Adds a unique query string, which nodes ignore. If a cache stores a rejection for this URL, real clients are not affected. */
export const withUniqueQuery = (ctx: CheckContext, path: string, label: string): string =>
  `${path}?aisbf-check=${digest([saltedSeed(ctx), path, label], QUERY_DIGEST_LENGTH)}`;

/** The request is sent after the run's chats, because many rejected requests may get this client banned. */
export const throughBalancer = (ctx: CheckContext, bearer: Bearer, path: string, nth: string): HttpRequest => ({
  ...getRequest(ctx, { to: { kind: 'balancer' }, bearer, path, nth }),
  afterChats: true,
});
