import { testFaults } from './faults.suite.js';

testFaults([
  'mysql-read-only',
  'redis-lacks-replicas',
  'node-cannot-reach-provider:aisbf-3/alpha',
  'node-old-provider-key:aisbf-3/alpha',
  'cache-left-at-sqlite',
  'old-response-in-cache',
  'node-hangs:aisbf-2',
]);
