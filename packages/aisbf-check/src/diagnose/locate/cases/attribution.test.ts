import { describe, expect, it } from 'vitest';
import { diagnosed } from '../../../../testing/stored/diagnosed.js';
import { at, type Cases, failing } from '../../../../testing/stored/given-results.js';
import { healthy } from '../../../../testing/stored/records.js';
import { type Given, withResults } from '../../../../testing/stored/with-results.js';
import { diagnoseFully } from '../../diagnose.js';

const now = new Date('2026-05-05T12:00:00Z');
const { view } = diagnosed(healthy());
const find = (...given: readonly Given[]) => diagnoseFully(withResults(view, given), now).findings;
const count = (cases: Cases): number => view.cases.filter(({ test }) => at(cases)(test)).length;
const allOf = (cases: Cases) => ({ failed: count(cases), of: count(cases) });
const odd = 'unexpected-content';
const chats = { check: 'route-matrix', entry: 'direct' } as const;

describe('a failure that no rule explains', () => {
  it('is attributed to the one level that separates failures from passes', () => {
    const [finding, ...more] = find(failing({ check: 'route-matrix', route: 'support-private' }, odd));
    expect(more).toEqual([]);
    expect(finding).toMatchObject({
      id: 'failures-correlate-with-route',
      culprits: [{ factor: 'route', level: 'support-private' }],
      attribution: 'attributed',
      evidence: { inside: allOf({ check: 'route-matrix', route: 'support-private' }), outside: { failed: 0 } },
    });
  });

  it('is attributed to a pair if no single level separates it', () => {
    const [finding, ...more] = find(failing({ check: 'auth-matrix', node: 'aisbf-3', identity: 'alice' }, odd));
    expect(more).toEqual([]);
    expect(finding).toMatchObject({
      id: 'failures-correlate-with-pair',
      attribution: 'attributed',
      evidence: { inside: allOf({ check: 'auth-matrix', node: 'aisbf-3', identity: 'alice' }), outside: { failed: 0 } },
    });
    expect(finding?.culprits.map((suspect) => suspect.level)).toEqual(['aisbf-3', 'alice']);
  });

  it('is ambiguous if two failures could be random', () => {
    // Whether the balancer gave that node such a chat too differs from one recording to the next.
    const direct = { ...view, cases: view.cases.filter(({ test }) => test.route !== 'support-private' || test.entry === 'direct') };
    const [finding] = diagnoseFully(
      withResults(direct, [failing({ ...chats, node: 'aisbf-3', route: 'support-private' }, odd)]),
      now,
    ).findings;
    expect(finding).toMatchObject({ id: 'failures-correlate-with-pair', attribution: 'ambiguous' });
    expect(finding?.culprits.map((suspect) => suspect.level)).toEqual(['aisbf-3', 'support-private']);
  });

  it('is aliased if two levels always occurred together, with a probe that would distinguish them', () => {
    const [finding] = find(failing({ check: 'route-matrix', identity: 'bob' }, 'not-declared'));
    expect(finding?.attribution).toBe('aliased');
    const named = [finding?.culprits, ...(finding?.rivals ?? [])].flat().map((suspect) => suspect?.level);
    expect(named).toEqual(expect.arrayContaining(['bob', 'bob-own']));
    expect(finding?.firstCheck).toContain('with identity bob that does not involve route bob-own');
  });

  it('is attributed to everything if every test case fails', () => {
    const [finding] = find(failing({ check: 'node-models' }, 'unexpected-status'));
    expect(finding).toMatchObject({ id: 'everything-fails', attribution: 'everything', culprits: [{ factor: 'everything', level: '*' }] });
  });

  it('is attributed to a level that fails only sometimes, and the passes are counted', () => {
    // Chats through the balancer count for the node that served them.
    const served = (...nodes: readonly string[]) =>
      view.cases.filter(
        ({ test, result }) => test.check === 'route-matrix' && nodes.includes(test.node ?? String(result.data['servedNode'])),
      ).length;
    const some = { ...chats, node: 'aisbf-3', route: ['chat-default', 'support-private', 'coding-default', 'alice-own', 'bob-own'] };
    const [finding, ...more] = find(failing(some, 'not-declared'));
    expect(more).toEqual([]);
    expect(finding).toMatchObject({
      id: 'failures-correlate-with-node',
      culprits: [{ factor: 'node', level: 'aisbf-3' }],
      evidence: {
        inside: { failed: count(some), of: served('aisbf-3') },
        outside: { failed: 0, of: served('aisbf-1', 'aisbf-2') },
      },
    });
  });

  it('is one finding for several nodes that fail alike', () => {
    const [finding, ...more] = find(failing({ check: 'auth-matrix', node: ['aisbf-1', 'aisbf-2'] }, odd));
    expect(more).toEqual([]);
    expect(finding).toMatchObject({ id: 'failures-correlate-with-node', title: 'Failures correlate with nodes aisbf-1 and aisbf-2' });
  });

  it('is one finding for one cause, however many checks it affects', () => {
    const findings = find(failing({ check: ['node-models', 'clock-skew', 'same-version'], node: 'aisbf-3' }, odd));
    expect(findings.map(({ id, checks }) => ({ id, checks: checks.length }))).toEqual([{ id: 'failures-correlate-with-node', checks: 3 }]);
  });

  it('is one finding if it affects two of three checks', () => {
    const findings = find(
      failing({ check: ['auth-matrix', 'same-inventory'], node: 'aisbf-3' }, odd),
      failing({ check: 'identities', node: 'aisbf-1', part: 'accepted' }, odd),
    );
    expect(findings.map(({ culprits, checks }) => ({ levels: culprits.map(({ level }) => level), checks: checks.length }))).toEqual([
      { levels: ['aisbf-3'], checks: 2 },
      { levels: ['aisbf-1'], checks: 1 },
    ]);
  });

  it('separates a check that fails everywhere from one that fails on one node', () => {
    const findings = find(failing({ check: 'node-models' }, odd), failing({ check: 'auth-matrix', node: 'aisbf-3' }, odd));
    expect(findings.map(({ id }) => id).toSorted()).toEqual(['everything-fails', 'failures-correlate-with-node']);
  });

  it('is always reported: a single failed test case is unattributed and has no suspects', () => {
    const [finding, ...more] = find(failing({ check: 'prefix-isolation', part: 'declared' }, 'unexpected-content'));
    expect(more).toEqual([]);
    expect(finding).toMatchObject({
      id: 'unattributed',
      failedChecks: ['prefix-isolation'],
      culprits: [],
      symptom: null,
      layer: null,
      fix: null,
      attribution: 'unattributed',
      severity: 'error',
    });
  });

  it('keeps what a rule explained out of the counts', () => {
    const findings = find(
      failing({ check: 'shared-database', node: 'aisbf-1' }, 'row-not-seen'),
      failing({ check: 'node-models', node: 'aisbf-3' }, 'unexpected-status'),
    );
    expect(findings.map((finding) => finding.id).toSorted()).toEqual(['failures-correlate-with-node', 'node-on-another-database']);
  });
});
