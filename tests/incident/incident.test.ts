// The steps of an incident are in walk-through.ts. The nightly sweep (tools/incidents) has the other faults.
import { test } from 'vitest';
import { expectGoodEnd, INCIDENT_LIMIT } from './support/expect-good-end.js';

// Only the fault of one node needs a third node, so that the healthy ones are a majority.
test.for([
  ['every other request fails', 'node-errors', 3],
  ['a dashboard change is not visible', 'node-on-sqlite', 3],
  ['cache hits are stale or of another environment', 'shared-prefix', 2],
  ['a token works here but not there', 'token-scope-mcp', 2],
] as const)('an incident ends well: %s (%s)', INCIDENT_LIMIT, ([, fault, nodes]) => expectGoodEnd(fault, 'fake', nodes));
