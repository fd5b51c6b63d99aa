import { join } from 'node:path';
import { partition } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { chooseRecords } from '../../../tools/corpus/choose.js';
import { readPacks } from '../../../tools/corpus/store.js';
import { firstWordOf } from '../../../tools/first-finding/first-finding.js';
import { drawSample, takesAllCases } from '../../support/sample.js';

const packs = readPacks(join(import.meta.dirname, '../../../fixtures/corpus'));
const all = chooseRecords(packs, { patterns: [], fifth: false });
const named = (name: string) => firstWordOf(all.find((one) => one.name === name) ?? expect.fail(`the corpus has no ${name}`));

test.each(['node-on-sqlite@aisbf-2', 'token-scope-mcp@alice', 'mysql-read-only'])(
  '%s is reported in the first fifth of its run',
  (name) => {
    const { firstMs, endMs, takenBack } = named(name);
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
])('%s looks like another cause at first, but no early finding is retracted', (name) => expect(named(name).takenBack).toEqual([]));

test.each(['redis-hangs', 'node-hangs@aisbf-2'])('%s is reported early, because the component never responded', (name) => {
  expect(named(name)).toMatchObject({ early: [expect.stringContaining('unreachable')], takenBack: [] });
});

test.each(['nothing-answers', 'firewall-rejects-everyone'])('%s is reported in the first half of its run, because it persists', (name) => {
  const { firstMs, endMs, takenBack } = named(name);
  expect(firstMs).toBeLessThan(endMs / 2);
  expect(takenBack).toEqual([]);
});

test.each(['node-responds-late@aisbf-3', 'node-slow@aisbf-1', 'node-slow-to-connect@aisbf-1', 'balancer-slow', 'mysql-slow'])(
  '%s is reported in the first third of its run, because every read is slow',
  (name) => {
    const { firstMs, endMs, early, takenBack } = named(name);
    expect(firstMs).toBeLessThan(endMs / 3);
    expect({ early, takenBack }).toEqual({ early: [expect.stringContaining('-slow')], takenBack: [] });
  },
);

test.each(['node-flaps@aisbf-3', 'node-memory-cache@aisbf-2', 'redis-emptied'])('%s is reported before the observation ends', (name) => {
  const { firstMs, endMs, takenBack } = named(name);
  expect(firstMs).toBeLessThan(endMs - 5000);
  expect(takenBack).toEqual([]);
});

/** These are known misses. Only later responses separate the cause from the one that was reported early. */
const RETRACTED = new Map([
  ['new-address-on-one-node', 'node-config-differs: node aisbf-1'],
  ['web-page-upstream-and-redis-password', 'balancer-returns-errors: entry balancer'],
  ['database-name-leads-to-two-servers', 'node-on-another-database: node aisbf-3'],
]);

test.each([...RETRACTED])('%s retracts only "%s"', (name, finding) => expect(named(name).takenBack).toEqual([finding]));

const SEED = 35;
const isLookalike = (name: string): boolean => packs.some((pack) => pack.name === 'lookalikes' && pack.records.has(name));
const [lookalikes, others] = partition(
  all.filter(({ name }) => !RETRACTED.has(name)),
  ({ name }) => isLookalike(name),
);
const sample = [...drawSample(others, 12, SEED), ...(takesAllCases() ? lookalikes : [])];

describe(`no early finding is retracted (${sample.length} of ${all.length} records)`, () => {
  test.each(sample)('$name', (record) => expect(firstWordOf(record).takenBack).toEqual([]));
});
