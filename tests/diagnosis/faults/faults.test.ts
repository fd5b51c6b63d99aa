// The symptom tests have a fault of a node, the database, the cache and a token. `tools/score` runs the whole catalogue.
import { testFaults } from './faults.suite.js';

testFaults(['balancer-drops-authorization', 'provider-down:beta']);
