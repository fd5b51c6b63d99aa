import { describe, expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { http, instead, type Where } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { contextOf, type RerunOptions, rerun } from '../../../../testing/stored/rerun.js';
import { healthyWithout } from '../../../../testing/stored/undeclared.js';
import { sameVersion } from './check.js';

const testCase = 'aisbf-2/-/-/-/version';
const { nodes, identities } = healthy().started.cluster;
const version = (node: string): Where => http({ node, path: '/version' });

goesRed(sameVersion, [
  {
    fault: 'another release than declared',
    record: 'node-other-version@aisbf-3',
    test: 'aisbf-3/-/-/-/version',
    code: 'not-as-declared',
    data: { value: '0.99.84', declared: '0.99.87' },
    stillGreen: ['aisbf-1/-/-/-/version'],
  },
  {
    fault: 'all nodes agree but differ from the declared release',
    test: testCase,
    code: 'not-as-declared',
    cluster: { release: '0.99.1' },
  },
  { fault: 'a web page instead of JSON', test: testCase, code: 'garbage', edits: [instead(version('aisbf-2'), answered(200, '<html>'))] },
  {
    fault: 'no token',
    test: testCase,
    status: 'not-evaluated',
    code: 'need-missing',
    cluster: { identities: identities.filter(({ kind }) => kind === 'user') },
  },
]);

describe('where no release is declared', () => {
  const resultsOf = (options: RerunOptions) => rerun({ record: healthyWithout('release'), checks: [sameVersion], ...options }).results;
  const newer = [instead(version('aisbf-2'), answered(200, { version: '0.999.0' }))];

  test.each([
    ['one of three nodes', 3, 'differs', 'ok'],
    ['one of two nodes', 2, 'differs-no-majority', 'differs-no-majority'],
  ])('%s has another release', (_, count, code, ofOther) => {
    const results = resultsOf({ cluster: { nodes: nodes.slice(0, count) }, edits: newer });
    expect(results.get(`same-version/${testCase}`)).toMatchObject({ status: 'fail', code });
    expect(results.get(`same-version/${testCase}`)?.evidence.length).toBeGreaterThan(0);
    expect(results.get('same-version/aisbf-1/-/-/-/version')?.code).toBe(ofOther);
  });

  test.each([
    [['aisbf-1', 'aisbf-2', 'aisbf-3'], 'ok'],
    [['aisbf-2'], 'differs'],
  ])('without /version on %j: %s', (old, code) => {
    const edits = old.map((node) => instead(version(node), answered(404, { detail: 'Not found' })));
    expect(resultsOf({ edits }).get(`same-version/${testCase}`)?.code).toBe(code);
  });
});

test('applies to a single node only if a release is declared', () => {
  const cluster = { nodes: nodes.slice(0, 1) };
  expect(sameVersion.notApplicable(contextOf(healthyWithout('release'), cluster))).toMatch(/two nodes/);
  expect([...rerun({ checks: [sameVersion], cluster }).results.values()].map(({ status }) => status)).toEqual(['pass']);
});
