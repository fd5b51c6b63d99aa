// The steps of an incident are in walk-through.ts.
import { test } from 'vitest';
import { expectGoodEnd, INCIDENT_LIMIT } from './support/expect-good-end.js';

test.for([
  ['every other request fails', 'node-old-provider-key'],
  ['every other request fails', 'node-errors'],
  ['a dashboard change is not visible', 'node-on-sqlite'],
  ['a dashboard change is not visible', 'node-on-other-database-server'],
  ['cache hits are stale or of another environment', 'shared-prefix'],
  ['cache hits are stale or of another environment', 'old-response-in-cache'],
  ['a token works here but not there', 'token-scope-mcp'],
  ['a token works here but not there', 'node-of-staging'],
] as const)('an incident ends well: %s (%s)', INCIDENT_LIMIT, ([, fault]) => expectGoodEnd(fault, 'fake'));
