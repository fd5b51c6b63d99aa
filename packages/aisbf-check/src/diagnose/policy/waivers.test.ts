import { describe, expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { withCluster } from '../../../testing/stored/given-results.js';
import { namedIn } from '../../../testing/stored/random-names.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import type { Waiver } from '../../cluster-file/cluster.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { RunRecord } from '../../record/events.js';
import { diagnoseFully } from '../diagnose.js';
import { applyWaivers } from './waivers.js';

const now = new Date('2026-05-05T23:59:00Z');
const NODE_DOWN = 'node-down@aisbf-2';
const downNode = namedIn(NODE_DOWN, 'aisbf-2');
const healthyNode = namedIn(NODE_DOWN, 'aisbf-1');
const otherHealthyNode = namedIn(NODE_DOWN, 'aisbf-3');
const waiver = (more: Partial<Waiver>): Waiver => ({
  finding: 'node-unreachable',
  culprits: [downNode],
  reason: 'in repair',
  link: 'https://tickets.test/1',
  expires: '2026-05-05',
  ...more,
});
const findingsWith = (waivers: readonly Waiver[], record = stored(NODE_DOWN)) =>
  diagnoseFully(withCluster(diagnosed(record).view, { waivers }), now).findings;
const brief = (waivers: readonly Waiver[], record?: RunRecord) =>
  findingsWith(waivers, record).map(({ id, waived }) => ({ id, waived: waived !== null }));

const down = { id: 'node-unreachable' };
const expired = { id: 'waiver-expired', waived: false };
const unused = { id: 'waiver-unused', waived: false };

describe('a waiver', () => {
  it('is valid through its last day, and the finding stays listed', () => {
    const [finding] = findingsWith([waiver({})]);
    expect(finding?.waived).toEqual({ reason: 'in repair', link: 'https://tickets.test/1', expires: '2026-05-05', daysLeft: 0 });
    const [longer] = findingsWith([waiver({ expires: '2026-06-01' })]);
    expect(longer?.waived?.daysLeft).toBe(27);
  });

  it('covers a finding about the whole cluster only if it lists every node', () => {
    const record = stored('database-name-leads-to-two-servers');
    const id = 'node-workers-differ';
    const nodes = record.started.cluster.nodes.map((node) => node.id);
    expect(brief([waiver({ finding: id, culprits: nodes })], record)).toEqual([{ id, waived: true }]);
    expect(brief([waiver({ finding: id, culprits: nodes.slice(1) })], record)).toEqual([{ id, waived: false }]);
  });

  it('is still in use if another finding explains its failure, but does not cover that finding', () => {
    const record = stored('web-page-upstream-and-redis-password');
    expect(brief([waiver({ finding: 'balancer-replaces-errors', culprits: ['balancer'] })], record)).toEqual(brief([], record));
  });

  it('may name culprits with their factor', () => {
    expect(brief([waiver({ culprits: [`node:${downNode}`] })])).toEqual([{ ...down, waived: true }]);
  });

  it('waives nothing when it is expired, and that is a finding', () => {
    const found = brief([waiver({ expires: '2026-05-04' })]);
    expect(found).toEqual(expect.arrayContaining([{ ...down, waived: false }, expired]));
    expect(found).toHaveLength(2);
  });

  it('can be distinguished from other waivers when it has expired', () => {
    const late = [downNode, otherHealthyNode].map((node) => waiver({ culprits: [node], expires: '2026-05-04' }));
    const found = findingsWith(late).filter(({ id }) => id === expired.id);
    expect(found.map(fingerprintOf)).toEqual([
      `waiver-expired: node-unreachable ${downNode}`,
      `waiver-expired: node-unreachable ${otherHealthyNode}`,
    ]);
  });

  it('that matches nothing is a finding', () => {
    expect(brief([waiver({})], healthy())).toEqual([unused]);
    expect(brief([waiver({ culprits: [healthyNode] })])).toEqual(expect.arrayContaining([{ ...down, waived: false }, unused]));
    expect(brief([waiver({ culprits: [`identity:${downNode}`] })])).toEqual(expect.arrayContaining([{ ...down, waived: false }, unused]));
  });

  it('for each of two nodes tolerates the finding that names both, until the first expires', () => {
    const [ofOneNode] = findingsWith([]);
    const culprits = ['n1', 'n2'].map((level) => ({ factor: 'node' as const, level }));
    const ofBoth = ofOneNode === undefined ? [] : [{ finding: { ...ofOneNode, culprits } }];
    const apply = (...waivers: Waiver[]) =>
      applyWaivers(withCluster(diagnosed(healthy()).view, { waivers }), ofBoth, now).map(({ waived }) => waived?.expires);
    const [first, second] = [waiver({ culprits: ['n1'], expires: '2026-06-01' }), waiver({ culprits: ['n2'] })];
    expect(apply(first, second)).toEqual(['2026-05-05']);
    expect(apply(first)[0]).toBeUndefined();
  });

  it('for a provider is unused only in a run that may send chats', () => {
    const waivers = [waiver({ finding: 'provider-down-covered', culprits: ['alpha'] })];
    expect(brief(waivers, healthy())).toEqual([unused]);
    expect(diagnoseFully(withCluster(diagnosed(healthy()).view, { waivers, allow: [] }), now).findings).toEqual([]);
  });

  it('must name all culprits', () => {
    const record = stored('balancer-misses-node@aisbf-3');
    const part = waiver({ finding: 'balancer-misses-node', culprits: ['balancer'] });
    expect(brief([part], record).map(({ id, waived }) => [id, waived])).toEqual(
      expect.arrayContaining([
        ['balancer-misses-node', false],
        ['waiver-unused', false],
      ]),
    );
    const whole = waiver({
      finding: 'balancer-misses-node',
      culprits: ['entry:balancer', namedIn('balancer-misses-node@aisbf-3', 'aisbf-3')],
    });
    expect(brief([whole], record).map(({ id, waived }) => [id, waived])).toEqual([['balancer-misses-node', true]]);
  });
});
