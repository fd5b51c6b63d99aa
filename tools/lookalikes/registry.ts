import { AUTH_LOOKALIKES } from './faults/auth.js';
import { BALANCER_LOOKALIKES } from './faults/balancer.js';
import { CACHE_LOOKALIKES } from './faults/cache.js';
import { DATABASE_LOOKALIKES } from './faults/database.js';
import { NODE_LOOKALIKES } from './faults/node.js';
import { PROVIDER_LOOKALIKES } from './faults/provider.js';
import type { Lookalike } from './lookalike.js';

export const LOOKALIKES: readonly Lookalike[] = [
  ...BALANCER_LOOKALIKES,
  ...NODE_LOOKALIKES,
  ...AUTH_LOOKALIKES,
  ...PROVIDER_LOOKALIKES,
  ...DATABASE_LOOKALIKES,
  ...CACHE_LOOKALIKES,
];
