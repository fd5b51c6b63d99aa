import type { Document, Finding } from 'aisbf-check/runs';
import { describe, expect, it } from 'vitest';
import { groupFindingsByCause } from './causes.js';
import type { ClusterOutcome } from './cluster-outcome.js';

type Suspects = Finding['culprits'];

const finding = (id: string, title: string, culprits: Suspects, more: Partial<Finding> = {}): Finding => ({
  ...{ id, title, culprits, severity: 'error', symptom: null, layer: 'node', fix: 'infrastructure', waived: null },
  ...{
    evidence: { inside: { failed: 1, of: 1 }, outside: { failed: 0, of: 0 }, facts: [] },
    firstCheck: `Look at ${title}.`,
    next: 'aisbf-check',
  },
  ...{ checks: ['node-health'], attribution: 'attributed', rivals: [] },
  ...more,
});

const down = (node: string, more?: Partial<Finding>): Finding =>
  finding('node-unreachable', `${node} does not respond`, [{ factor: 'node', level: node }], more);
const providerDown = (provider: string): Finding =>
  finding('provider-down', `Provider ${provider} is down`, [{ factor: 'provider', level: provider }]);

/** A cluster with these findings, whose checks all came to a result, or none did. */
function outcome(cluster: string, findings: readonly Finding[], region = 'eu', hasResult = true): ClusterOutcome {
  const cells = { pass: hasResult ? 1 : 0, fail: 0, unknown: 0, notEvaluated: hasResult ? 0 : 1 };
  const document: Document = {
    ...{ version: 1, cluster, contract: 'aisbf-0.99', verdict: 'pass', exitCode: 0, findings, inconclusive: [], record: null },
    checks: [{ id: 'node-health', verdict: 'pass', cells, reason: null }],
    coverage: { evaluated: 1, of: 1, notCovered: [] },
    spent: { requests: 1, completions: 0 },
  };
  const subject = { name: cluster, addresses: [], scope: '' };
  const summary = { subject, at: '2026-12-22T02:00:00.000Z', exitCode: 0, isWhole: true, allowed: [], findings: [], results: [] };
  return { cluster, labels: { region }, run: { document, summary } };
}

const brief = (outcomes: readonly ClusterOutcome[]): readonly string[] =>
  groupFindingsByCause(outcomes).map(({ title, clusters }) => `${title}: ${clusters.map(({ cluster }) => cluster).join(' ')}`);

describe('one cause in many clusters', () => {
  it('is grouped, whatever the nodes are called and however many are affected', () => {
    const two = finding('node-unreachable', 'x and y does not respond', [
      { factor: 'node', level: 'x' },
      { factor: 'node', level: 'y' },
    ]);
    expect(brief([outcome('a', [down('n1')]), outcome('b', [down('west')]), outcome('c', [two])])).toEqual([
      'A node does not respond: a b c',
    ]);
  });

  it('is separate for each provider', () => {
    expect(
      brief([outcome('a', [providerDown('alpha')]), outcome('b', [providerDown('beta')]), outcome('c', [providerDown('beta')])]),
    ).toEqual(['Provider beta is down: b c', 'Provider alpha is down: a']);
  });

  it('is waived per cluster, and sorted last if it is waived in all', () => {
    const waived = { reason: 'known', expires: '2027-01-01' };
    const [first, last] = groupFindingsByCause([
      outcome('a', [down('n1', { waived }), providerDown('beta')]),
      outcome('b', [down('n1', { waived })]),
    ]);
    expect([first?.finding, last?.clusters]).toEqual([
      'provider-down',
      [expect.objectContaining({ isWaived: true }), expect.objectContaining({ isWaived: true })],
    ]);
  });
});

describe('the label that a cause correlates with', () => {
  const failing = (count: number, region: string): readonly ClusterOutcome[] =>
    Array.from({ length: count }, (_, at) => outcome(`${region}-${at}`, [down('n1')], region));
  const healthy = (count: number, region: string, hasResult = true): readonly ClusterOutcome[] =>
    Array.from({ length: count }, (_, at) => outcome(`${region}-well-${at}`, [], region, hasResult));

  it('is named with its counts', () => {
    const [cause] = groupFindingsByCause([...failing(3, 'eu'), ...healthy(9, 'us')]);
    expect(cause).toMatchObject({
      evaluated: 12,
      correlations: [{ labels: ['region eu'], inside: { affected: 3, of: 3 }, outside: { affected: 0, of: 9 } }],
    });
  });

  it('is absent if the cause is in every cluster, or in only one', () => {
    expect(groupFindingsByCause([...failing(3, 'eu'), ...failing(3, 'us')])[0]?.correlations).toEqual([]);
    expect(groupFindingsByCause([...failing(1, 'eu'), ...healthy(5, 'eu'), ...healthy(6, 'us')])[0]?.correlations).toEqual([]);
  });

  it('ignores clusters whose checks could not detect the cause', () => {
    const [cause] = groupFindingsByCause([...failing(3, 'eu'), ...healthy(9, 'us', false)]);
    expect(cause).toMatchObject({ evaluated: 3, correlations: [] });
  });
});
