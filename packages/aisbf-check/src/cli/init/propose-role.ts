import type { NodeSight, UserSight } from './discovery/observations.js';

/**
 * Infers a user's role from the routes that a node lists for that user. Only admins see global routes, so seeing none proves the role
 * `user` only if the node has global routes.
 */
export function proposeRole({ problem, role }: UserSight, node: NodeSight | undefined): UserSight['role'] {
  if (problem !== undefined || role === undefined) return undefined;
  if (role === 'admin') return 'admin';
  return (node?.rotations.length ?? 0) + (node?.autoselects.length ?? 0) > 0 ? 'user' : undefined;
}
