import { expect, test } from 'vitest';
import { contextOf, rerun } from '../../testing/stored/rerun.js';

const withoutTestUser = contextOf().cluster.identities.map((identity) => ({ ...identity, harness: false }));

test('without a dedicated test user no check writes a row', () => {
  const { sent } = rerun({ cluster: { identities: withoutTestUser } });
  expect(sent.filter(({ kind, effect }) => effect === 'mutates' && (kind === 'bracket' || kind === 'convergence'))).toEqual([]);
});

test('says to declare the test user if only a canary row could prove the database', () => {
  const { results } = rerun({ cluster: { identities: withoutTestUser, routes: [] }, selection: { check: ['shared-database'] } });
  expect(results.get('shared-database/aisbf-1/-/-/-/-')).toMatchObject({
    status: 'not-evaluated',
    reason: expect.stringContaining('harness: true'),
    data: { declare: 'identities[].harness' },
  });
});
