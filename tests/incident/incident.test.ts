// The steps of an incident are in walk-through.ts. The night has the other symptoms, and its sweep (tools/incidents) the other faults.
import { test } from 'vitest';
import { expectGoodEnd, INCIDENT_LIMIT } from './support/expect-good-end.js';

test('an incident ends well: every other request fails (node-errors)', INCIDENT_LIMIT, () => expectGoodEnd('node-errors', 'fake'));
