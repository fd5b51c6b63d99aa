import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { http, instead } from '../../testing/stored/edits.js';
import { stored } from '../../testing/stored/records.js';
import { contextOf, rerun } from '../../testing/stored/rerun.js';

const withoutTestUser = contextOf().cluster.identities.map((identity) => ({ ...identity, harness: false }));

test('without a dedicated test user no check writes a row', () => {
  const { sent } = rerun({ cluster: { identities: withoutTestUser } });
  expect(sent.filter(({ kind, effect }) => effect === 'mutates' && (kind === 'bracket' || kind === 'convergence'))).toEqual([]);
});

test('without a test user or a route, the log row of a dashboard request proves the database', () => {
  const page = instead(http({ path: '/dashboard/api/auth-check' }), answered(200, { authenticated: false }));
  const { results } = rerun({
    cluster: { identities: withoutTestUser, routes: [] },
    selection: { check: ['shared-database'] },
    edits: [page],
  });
  expect(results.get('shared-database/aisbf-1/-/-/-/-')).toMatchObject({ status: 'pass', reason: expect.stringContaining('log row') });
});

test('says to declare the test user in an older record, in which only a canary row could prove the database', () => {
  const { results } = rerun({
    record: stored('healthy-lab@revision-1'),
    cluster: { identities: withoutTestUser, routes: [] },
    selection: { check: ['shared-database'] },
  });
  expect(results.get('shared-database/aisbf-1/-/-/-/-')).toMatchObject({
    status: 'not-evaluated',
    reason: expect.stringContaining('harness: true'),
    data: { declare: 'identities[].harness' },
  });
});
