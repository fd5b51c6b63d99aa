import type { DiscoveredNode, UserListing } from './discovery/observations.js';

/**
 * Infers a user's role from the routes that a node lists for that user. Only admins see global routes, so seeing none proves the role
 * `user` only if the node has global routes.
 */
export function proposeRole({ problem, role }: UserListing, node: DiscoveredNode | undefined): UserListing['role'] {
  if (problem !== undefined || role === undefined) return undefined;
  if (role === 'admin') return 'admin';
  return (node?.rotations.length ?? 0) + (node?.autoselects.length ?? 0) > 0 ? 'user' : undefined;
}
