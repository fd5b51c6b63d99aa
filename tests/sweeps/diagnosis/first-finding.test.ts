import { expect, test } from 'vitest';
import { earlyFindingsOf } from './first-finding.js';

test.each(['node-on-sqlite@aisbf-2', 'token-scope-mcp@alice', 'mysql-read-only'])(
  '%s is reported in the first fifth of its run',
  (name) => {
    const { firstMs, endMs, takenBack } = earlyFindingsOf(name);
    expect(firstMs).toBeLessThan(endMs / 5);
    expect(takenBack).toEqual([]);
  },
);

test.each([
  'redis-evicts',
  'redis-emptied@released',
  'tokens-hashed@field',
  'table-grant-missing@field',
  'default-response-prefix',
  'node-cut-from-mysql@aisbf-3',
  'balancer-gives-up-early@containers',
  'q12-redis-slots-unowned',
  'node-of-staging@aisbf-2',
  'all-nodes-fell-back@released',
  'provider-fails-every-sixth',
  'q36-rolling-update',
  'q16-provider-cold-start',
  'q10-redis-maxclients',
  's21-node-freezes-at-first-look-up',
  'redis-read-only',
  's16-firewall-refuses-declared-prompt',
])('%s looks like another cause at first, but no early finding is retracted', (name) =>
  expect(earlyFindingsOf(name).takenBack).toEqual([]),
);

test.each(['redis-hangs', 'node-hangs@aisbf-2'])('%s is reported early, because the component never responded', (name) => {
  expect(earlyFindingsOf(name)).toMatchObject({ early: [expect.stringContaining('unreachable')], takenBack: [] });
});

test.each(['nothing-answers', 'firewall-rejects-everyone'])('%s is reported in the first half of its run, because it persists', (name) => {
  const { firstMs, endMs, takenBack } = earlyFindingsOf(name);
  expect(firstMs).toBeLessThan(endMs / 2);
  expect(takenBack).toEqual([]);
});

test.each(['node-responds-late@aisbf-3', 'node-slow@aisbf-1', 'node-slow-to-connect@aisbf-1', 'balancer-slow', 'mysql-slow'])(
  '%s is reported in the first third of its run, because every read is slow',
  (name) => {
    const { firstMs, endMs, early, takenBack } = earlyFindingsOf(name);
    expect(firstMs).toBeLessThan(endMs / 3);
    expect({ early, takenBack }).toEqual({ early: [expect.stringContaining('-slow')], takenBack: [] });
  },
);

test.each(['node-flaps@aisbf-3', 'node-memory-cache@aisbf-2', 'redis-emptied'])('%s is reported before the observation ends', (name) => {
  const { firstMs, endMs, takenBack } = earlyFindingsOf(name);
  expect(firstMs).toBeLessThan(endMs - 5000);
  expect(takenBack).toEqual([]);
});

/** These are known misses. Only later responses separate the cause from the one that was reported early. */
const RETRACTED = new Map([
  ['new-address-on-one-node', 'node-config-differs: node aisbf-1'],
  ['web-page-upstream-and-redis-password', 'balancer-returns-errors: entry balancer'],
  ['database-name-leads-to-two-servers', 'node-on-another-database: node aisbf-3'],
]);

test.each([...RETRACTED])('%s retracts only "%s"', (name, finding) => expect(earlyFindingsOf(name).takenBack).toEqual([finding]));
