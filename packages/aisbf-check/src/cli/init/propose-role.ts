import type { DiscoveredNode, UserListing } from './discovery/observations.js';

/**
 * Returns a user's role for the cluster file, or undefined if it is uncertain. The listing guesses the role from whether the user sees
 * global routes, as only admins do. The guess `user` is therefore reliable only if the node has global routes.
 */
export function proposeRole({ problem, role }: UserListing, node: DiscoveredNode | undefined): UserListing['role'] {
  if (problem !== undefined || role === undefined) return undefined;
  if (role === 'admin') return 'admin';
  const hasGlobalRoutes = node !== undefined && node.rotations.length + node.autoselects.length > 0;
  return hasGlobalRoutes ? 'user' : undefined;
}
