import { expect, test } from 'vitest';
import { admin, alice, context, ops } from '../../../../testing/checks/context.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, sql, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { returning } from '../../../../testing/stored/store-responses.js';
import { healthyWithout } from '../../../../testing/stored/undeclared.js';
import { sameUserConfig } from './check.js';

const checks = [sameUserConfig];
const caseOn = (node: string, listing: string): string => `${node}/probe/-/-/${listing}`;
const listing = (node: string, name: string): Where => http({ node, path: `/api/u/probe/${name}` });
const lacksProvider = (node: string): Edit => instead(listing(node, 'providers'), answered(200, { providers: {} }));

goesRed(sameUserConfig, [
  {
    fault: 'a provider was saved after the node cached the configuration',
    test: caseOn('aisbf-2', 'providers'),
    code: 'not-as-declared',
    data: { diff: ['- "probe-home"'] },
    stillGreen: [caseOn('aisbf-1', 'providers'), caseOn('aisbf-2', 'rotations'), caseOn('aisbf-2', 'models')],
    edits: [lacksProvider('aisbf-2')],
  },
  {
    fault: 'a rotation was deleted after the node cached the configuration',
    test: caseOn('aisbf-2', 'models'),
    code: 'differs',
    stillGreen: [caseOn('aisbf-1', 'models')],
    edits: [
      instead(listing('aisbf-2', 'models'), answered(200, { object: 'list', data: [{ id: 'rotation/gone', source: 'user_config' }] })),
    ],
  },
  {
    fault: 'all nodes agree but differ from the database',
    test: caseOn('aisbf-1', 'autoselects'),
    code: 'not-as-declared',
    edits: [instead(http({ path: '/api/u/probe/autoselects' }), answered(200, { autoselects: { old: { name: 'old' } } }))],
  },
  {
    fault: 'token unknown',
    record: 'node-on-sqlite@aisbf-2',
    test: 'aisbf-2/probe/-/-/providers',
    code: 'refused',
    data: { refusal: 'unknown-token' },
  },
  {
    fault: 'a web page instead of JSON',
    test: caseOn('aisbf-3', 'rotations'),
    code: 'garbage',
    edits: [instead(listing('aisbf-3', 'rotations'), answered(200, '<html>'))],
  },
  {
    fault: 'MySQL unreachable from here',
    test: caseOn('aisbf-1', 'providers'),
    status: 'unknown',
    code: 'store-unreachable',
    edits: [instead(sql(), unanswered('store-refused'))],
  },
]);

test('compares the nodes with each other if no MySQL is declared', () => {
  const { results } = rerun({ record: healthyWithout('mysql'), checks, edits: [lacksProvider('aisbf-3')] });
  expect(results.get(`same-user-config/${caseOn('aisbf-3', 'providers')}`)).toMatchObject({ status: 'fail', code: 'differs' });
  expect(results.get(`same-user-config/${caseOn('aisbf-1', 'providers')}`)).toMatchObject({ status: 'pass' });
});

test('reads only the listings of the dedicated test user', () => {
  const { harness: _, ...plain } = alice;
  expect(sameUserConfig.notApplicable(context({ identities: [ops, admin, plain] }))).toMatch(/harness: true/);
  expect(sameUserConfig.notApplicable(context({ identities: [{ ...ops, harness: true }, plain] }))).toMatch(/harness: true/);
  const reads = rerun({ checks }).sent.filter((request) => request.kind === 'http');
  expect(reads.length).toBe(12);
  expect(reads.every(({ bearer }) => bearer.kind === 'identity' && bearer.id === 'probe')).toBe(true);
});

test('does not count global entries as those of an administrator', () => {
  const providers = { alpha: { source: 'global' }, own: { source: 'user_config' }, spare: { source: 'user_config' } };
  const { results } = rerun({
    checks,
    cluster: { identities: [ops, { ...admin, harness: true }] },
    edits: [
      instead(http({ path: '/api/u/root1/providers' }), answered(200, { providers })),
      instead(sql(/user_providers/), returning([{ id: 'own' }, { id: 'spare' }])),
    ],
  });
  expect(results.get('same-user-config/aisbf-1/root1/-/-/providers')).toMatchObject({ status: 'pass' });
});
