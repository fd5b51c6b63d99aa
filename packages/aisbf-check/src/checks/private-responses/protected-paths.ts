import type { Identity } from '../../cluster-file/cluster.js';
import { digest } from '../../model/key.js';
import type { Bearer, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { globalIdentities, userIdentities } from '../core/nodes.js';
import { asIdentity, asNobody, getRequest } from '../probes/http.js';

/** A path that one client may read and others may not. */
export interface ProtectedPath {
  readonly path: string;
  readonly owner: Identity;
  /** The clients that nodes reject on this path. */
  readonly others: readonly Bearer[];
}

const subject = (path: string, owner: Identity, other: Identity | undefined): ProtectedPath => ({
  path,
  owner,
  others: [asNobody, ...(other === undefined ? [] : [asIdentity(other.id)])],
});

/**
 * Returns the paths to test: a listing for global tokens and one of the dedicated test user. Only listings return the status 200 that caches
 * store. No other user's listing is read, because released nodes would then keep serving that snapshot of the user's configuration.
 */
export function protectedPaths({ cluster, contract }: CheckContext): readonly ProtectedPath[] {
  const [global] = globalIdentities(cluster);
  const users = userIdentities(cluster);
  const testUser = users.find(({ harness }) => harness === true);
  return [
    ...(global === undefined ? [] : [subject(contract.endpoints.rotations.path, global, users[0])]),
    ...(testUser?.username === undefined ? [] : [subject(`/api/u/${encodeURIComponent(testUser.username)}/providers`, testUser, global)]),
  ];
}

/** Adds a unique query, which nodes ignore. Real clients never send it, so a cache that stores rejections does not affect them. */
export const withUniqueQuery = ({ seed }: CheckContext, path: string, mark: string): string =>
  `${path}?aisbf-check=${digest([seed, path, mark], 12)}`;

/** Returns a GET through the balancer. It is sent after the chats, because most of these requests are meant to be rejected. */
export const throughBalancer = (ctx: CheckContext, bearer: Bearer, path: string, nth: string): HttpRequest => ({
  ...getRequest(ctx, { to: { kind: 'balancer' }, bearer, path, nth }),
  afterChats: true,
});
