import { describe, expect, it } from 'vitest';
import { caseWith, findingWith, SPEC_ON_N1, suspect, viewWith, WAIVED, waiverWith } from '../../../testing/specs/policy-view.js';
import type { Waiver } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { waivesMissingResult } from '../../verdict/waived-results.js';
import { makeClaim } from '../claims/make-claim.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { isUntested } from './untested-waivers.js';
import { applyWaivers, waivedPartsOf } from './waivers.js';

const now = new Date('2026-05-05T12:00:00Z');
const [N1, N2, ROUTE] = [suspect('node', 'n1'), suspect('node', 'n2'), suspect('route', 'r')];
const waiversOf = (...names: string[]) => names.map((name) => waiverWith({ culprits: name.split(' ').filter(Boolean) }));

it.each<[string[], Suspect[], boolean, number]>([
  [['pods'], [N1], true, 0],
  [['pods r'], [N1, N2, ROUTE], true, 0],
  [['n1.test'], [N1], true, 0],
  [['n2.test'], [N1], false, 1],
  [['pods'], [suspect('route', 'n1')], false, 1],
  [['pods'], [wholeClusterSuspect], true, 0],
  [['n1 n2'], [N1], false, 1],
  [['n1', 'r'], [N1, ROUTE], false, 2],
  [['n1', 'node:n1'], [N1], true, 0],
  [[''], [], false, 1],
])('on the nodes of a DNS name, waivers for %j tolerate a finding about %j: %s, with %i unused', (names, culprits, isWaived, unused) => {
  const nodes = ['n1', 'n2'].map((id) => ({ id, url: `https://${id}.test`, dns: 'pods' }));
  const [finding, ...others] = applyWaivers(
    viewWith([], { nodes, waivers: waiversOf(...names) }),
    [{ finding: findingWith({ culprits }) }],
    now,
  );
  expect([finding?.waived !== null, others.length]).toEqual([isWaived, unused]);
});

it.each([
  ['requests-fail', []],
  ['requests-fial', [expect.stringMatching(/^no finding has the id requests-fial.*requests-fail/)]],
])('an unused waiver of %s is quoted, with a hint if its id is unknown', (finding, hints) => {
  const [unused] = applyWaivers(viewWith([], { waivers: [waiverWith({ finding })] }), [], now);
  expect(unused?.evidence.facts).toEqual([`it waives "${finding}" for n1 until 2026-06-01: in repair`, ...hints]);
});

describe('a finding that replaced one for n1 and one for n2', () => {
  const failures = ['n1', 'n2', 'n3'].map((node) => caseWith({ check: 'node-health', node }, 'fail'));
  const claimOf = (blamed: Suspect, explains: readonly JudgedCase[], isHarmless = false) =>
    makeClaim('rule', { finding: { id: 'requests-fail', variants: [], values: {} }, suspects: [blamed], facts: [], explains, isHarmless });
  const merged = ({ failureCount = 2, isWarning = false, isN2Warning = false }) => ({
    ...claimOf(ROUTE, failures.slice(0, failureCount), isWarning),
    replaced: [claimOf(N1, failures.slice(0, 1)), claimOf(N2, failures.slice(1, 2), isN2Warning)],
  });

  it.each<[string[], Parameters<typeof merged>[0], boolean]>([
    [['r'], {}, true],
    [['n1', 'n2'], {}, true],
    [['n1'], {}, false],
    [['n1', 'n2'], { failureCount: 3 }, false],
    [['n1'], { isN2Warning: true }, true],
    [['n1'], { isN2Warning: true, isWarning: true }, false],
  ])('is tolerated by waivers for %j, given %j: %s', (names, options, isWaived) => {
    const findings = applyWaivers(
      viewWith(failures, { waivers: waiversOf(...names) }),
      [{ finding: findingWith(), claim: merged(options) }],
      now,
    );
    expect(findings.map(({ waived }) => waived !== null)).toEqual([isWaived]);
  });

  it('needs no baseline for the part that has a valid waiver', () => {
    const waivers = [waiverWith(), waiverWith({ culprits: ['n2'], expires: '2026-01-01' })];
    expect(waivedPartsOf(viewWith(failures, { waivers }), merged({}), now)).toMatchObject([{ culprits: [N1] }]);
  });
});

describe('a spec on n1 that a waived failure kept from being sent', () => {
  const unsent: JudgedCase = {
    ...caseWith(SPEC_ON_N1, 'not-evaluated'),
    factors: { identity: 'ops', route: 'r', entry: 'direct', provider: 'alpha' },
  };

  it.each<[Suspect[], boolean, Partial<Waiver>[]?]>([
    [[N1, N2], true],
    [[N2, ROUTE], false],
    [[ROUTE, suspect('identity', 'ops'), suspect('entry', 'direct'), suspect('provider', 'alpha')], true],
    [[suspect('identity', 'alice')], false],
    [[suspect('route', 'other')], false],
    [[suspect('entry', 'balancer')], false],
    [[suspect('provider', 'beta')], false],
    [[suspect('spec', 'other')], false],
    [[suspect('spec', 'other'), suspect('spec', 's')], true],
    [[N1], false, [{ specs: ['other'] }]],
    [[N1], true, [{ specs: ['other'] }, { specs: ['s'] }]],
  ])('is covered by a finding about %j: %s', (culprits, isCovered, waivers = []) => {
    const view = viewWith([unsent], { waivers: waivers.map(waiverWith) });
    const findings = [findingWith({ culprits, waived: WAIVED }), findingWith({ culprits: [N2], waived: WAIVED }), findingWith()];
    expect(waivesMissingResult(view, unsent, findings, [])).toBe(isCovered);
  });

  it('is covered by a finding about another node that lists it, or if it passed elsewhere', () => {
    const findings = [findingWith({ culprits: [N2], waived: WAIVED })];
    expect(waivesMissingResult(viewWith([unsent]), unsent, findings, findings)).toBe(true);
    expect(waivesMissingResult(viewWith([caseWith({ ...SPEC_ON_N1, node: 'n3' }, 'pass')]), unsent, findings, [])).toBe(true);
  });

  it('is covered by a baseline, whichever specs a waiver names', () => {
    const view = viewWith([unsent], { waivers: [waiverWith({ specs: ['other'] })] });
    expect(waivesMissingResult(view, unsent, [findingWith({ waived: { ...WAIVED, baseline: 'monday' } })], [])).toBe(true);
  });
});

it.each<[Partial<Waiver>, JudgedCase['result']['status'][], boolean]>([
  [{ culprits: ['s'] }, [], true],
  [{ culprits: ['spec:s'] }, ['pass', 'unknown'], true],
  [{ culprits: ['s'] }, ['pass', 'fail'], false],
  [{ finding: 'spec-fails-on-component' }, ['unknown'], true],
  [{}, ['unknown'], false],
  [{ culprits: ['route:a'] }, ['pass'], true],
])('without chats, a waiver with %j is untested if the spec has the results %j: %s', (waiver, statuses, expected) => {
  const chats = ['a', 'b'].map((route) => caseWith({ check: 'route-matrix', route }, 'not-evaluated', { because: 'effect-not-allowed' }));
  const view = viewWith([...chats, ...statuses.map((status) => caseWith(SPEC_ON_N1, status))], { allow: [] });
  expect(isUntested(view, waiverWith(waiver))).toBe(expected);
});
