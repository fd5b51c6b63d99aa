import { plural } from '../model/plural.js';
import type { Rollout } from '../model/rollout.js';

/** A cluster looks the same before and after a rollout of the same version, so only the user can tell which nodes were tested. */
export function rolloutText(rollout: Rollout | undefined): string | undefined {
  if (rollout === undefined || rollout.unchanged.length === 0) return undefined;
  const { changed, unchanged } = rollout;
  if (changed.length === 0) return 'No rollout was seen: no node changed during the wait. If it has not begun, these are the old nodes.';
  const nodes = plural(changed.length + unchanged.length, 'node');
  return `Only ${changed.length} of ${nodes} changed during the wait. If the rollout is not over, old nodes were tested too.`;
}
