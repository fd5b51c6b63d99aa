import type { Stage } from '../engine/catalogue.js';
import type { TestCase } from '../model/test-case.js';

const AUDITED = new Set([
  'auth-matrix',
  'config-convergence',
  'cross-origin',
  'dashboard-session',
  'isolation',
  'private-responses',
  'request-size',
  'revocation',
  'separate-processes',
  'spread-limit',
  'streaming',
]);
const WATCHED = new Set(['balancer-parity', 'redis-health', 'node-health/connections', 'node-health/steady', 'database-state/speed']);

/** Returns the stage whose folder holds the test case. A user's own checks belong to `verify`. */
export function stageOf({ check, part }: TestCase): Stage {
  if (AUDITED.has(check)) return 'audit';
  return WATCHED.has(check) || WATCHED.has(`${check}/${part}`) ? 'watch' : 'verify';
}
