import type { Cluster } from '../cluster-file/cluster.js';
import { routedPath } from '../contracts/inference-paths.js';
import type { Action } from '../model/spec.js';
import { fillText } from './variables.js';

// These patterns match the part of a path after `/api/u/USERNAME/`.
const MODEL_LISTING = /^(models(\/.*)?|(providers|rotations|autoselects|autoselections)\/models)$/;
const ROUTE_LISTING = /^(providers|rotations|autoselects)$/;

interface Freeze {
  readonly listing: 'models' | 'routes';
  /** Says why the request does harm, and how to allow it. */
  readonly message: string;
}

/**
 * Returns what a user's GET request lists, if that freezes the user's configuration. A released node caches the configuration when the user
 * first lists models or routes, and does not refresh it (see docs/internals/aisbf 12.B). No application uses the test user, so it is exempt.
 */
function freezingListingOf(path: string, username: string, { identities }: Cluster): Freeze['listing'] | undefined {
  if (identities.some((identity) => identity.harness === true && identity.username === username)) return undefined;
  const routed = routedPath(path);
  const userPrefix = [username, encodeURIComponent(username)]
    .map((name) => `${routedPath(`/api/u/${name}`)}/`)
    .find((start) => routed.startsWith(start));
  if (userPrefix === undefined) return undefined;
  const listing = routed.slice(userPrefix.length);
  if (MODEL_LISTING.test(listing)) return 'models';
  return ROUTE_LISTING.test(listing) ? 'routes' : undefined;
}

/** Returns undefined unless this action freezes the configuration of the user who sends it. */
export function freezeBy(action: Action, username: string | undefined, cluster: Cluster): Freeze | undefined {
  if (action.kind !== 'request' || action.method !== 'GET' || username === undefined) return undefined;
  const listing = freezingListingOf(fillText(action.path, { username }), username, cluster);
  const harm = `this listing freezes the configuration of ${username} on a released node; later changes stay invisible there until a reload`;
  return listing && { listing, message: `${harm}. List as the dedicated test user, or add mayFreezeConfig: true to the spec` };
}
