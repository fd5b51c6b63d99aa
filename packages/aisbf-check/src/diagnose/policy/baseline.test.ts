import { expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { failing, withCluster } from '../../../testing/stored/given-results.js';
import { healthy } from '../../../testing/stored/records.js';
import { withResults } from '../../../testing/stored/with-results.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { isFailedCase } from '../../judge/result-queries.js';
import { makeClaim } from '../claims/make-claim.js';
import { diagnoseFully } from '../diagnose.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import type { Rule } from '../rule.js';
import { applyBaseline } from './baseline.js';

const now = new Date('2026-05-05T12:00:00Z');
const { view: well } = diagnosed(healthy());
const pods = { nodes: well.ctx.cluster.nodes.map((node) => ({ ...node, dns: 'pods' })) };

/** This rule gives the same finding for all failures, so only the tests tell two runs apart. */
const blameAll: Rule = {
  id: 'all',
  propose: ({ cases }) => [
    makeClaim('all', {
      finding: { id: 'requests-fail', variants: [], values: {} },
      suspects: [wholeClusterSuspect],
      facts: [],
      explains: cases.filter(isFailedCase),
    }),
  ],
};

type Where = Parameters<typeof failing>[0];

function compared(before: Where, after: Where, cluster: Partial<Cluster> = {}) {
  const runOf = (where: Where) => {
    const view = withResults(withCluster(well, cluster), [failing(where, 'unexpected-content')]);
    return { view, ...diagnoseFully(view, now, [blameAll]) };
  };
  const run = runOf(after);
  return applyBaseline(run.findings, { name: 'monday', ...runOf(before) }, now, run);
}

const chatOn = (...node: string[]) => ({ check: 'route-matrix', route: 'direct-alpha', node });

it.each<[string, Where, Where, Partial<Cluster>?]>([
  ['the same tests', chatOn('aisbf-3'), chatOn('aisbf-3')],
  ['fewer tests', chatOn('aisbf-2', 'aisbf-3'), chatOn('aisbf-3')],
  ['a pod with another id', chatOn('aisbf-3'), chatOn('aisbf-1'), pods],
  [
    'a request of the balancer that may meet the broken node',
    chatOn('aisbf-3'),
    { check: 'route-matrix', route: 'direct-alpha', entry: 'balancer' },
  ],
])('a baseline covers %s', (_, before, after, cluster = {}) => {
  expect(compared(before, after, cluster)).toMatchObject([{ waived: { baseline: 'monday' } }]);
});

it.each<[string, Where, Where, Partial<Cluster>?]>([
  ['a second node', chatOn('aisbf-3'), chatOn('aisbf-2', 'aisbf-3')],
  ['another node', chatOn('aisbf-3'), chatOn('aisbf-2')],
  ['a second pod', chatOn('aisbf-3'), chatOn('aisbf-2', 'aisbf-3'), pods],
  ['another route', chatOn('aisbf-2'), { ...chatOn('aisbf-2'), route: 'direct-beta' }],
  ['another check', chatOn('aisbf-2'), { check: 'node-models', node: 'aisbf-2' }],
])('a baseline does not cover %s', (_, before, after, cluster = {}) => {
  const [finding] = compared(before, after, cluster);
  expect(finding?.waived).toBeNull();
  expect(finding?.evidence.facts[0]).toMatch(/^the baseline does not cover .* on aisbf-2/);
});
