import { test } from 'vitest';
import { expectGoodEnd, INCIDENT_LIMIT } from './support/expect-good-end.js';

test.for([
  ['a dashboard change is not visible', 'node-on-sqlite'],
  ['cache hits are stale or of another environment', 'shared-prefix'],
  ['a token works here but not there', 'token-scope-mcp'],
] as const)('an incident ends well: %s (%s)', INCIDENT_LIMIT, ([, fault]) => expectGoodEnd(fault, 'fake'));
