import { expect, test } from 'vitest';
import { type DatedRun, trackFindingEpisodes } from './episodes.js';
import type { RunFinding } from './run-summary.js';

const finding = (fingerprint: string, more: Partial<RunFinding> = {}): RunFinding => ({
  id: 'any',
  title: fingerprint,
  severity: 'error',
  fingerprint,
  isWaived: false,
  ...more,
});

const track = (...runs: Partial<DatedRun>[]) =>
  trackFindingEpisodes(runs.map((run, day) => ({ at: `day ${day}`, isWhole: true, findings: [], ...run })));

test.for([
  ['spec-fails: spec refund', 'refund', 'day 1'],
  ['spec-fails: spec refund', 'another', null],
  ['node-slow: node n1', 'another', 'day 1'],
] as const)('an earlier version stored no tests for "%s": a pass of %s ends it on %s', ([fingerprint, spec, until]) => {
  expect(track({ findings: [finding(fingerprint)] }, { testedSpecs: [{ spec, nodes: ['n1'] }] })).toMatchObject([{ until }]);
});

test('a finding is untested since the first run without its tests', () => {
  const skipped = { testedSpecs: [] };
  expect(track({ findings: [finding('spec-fails: spec refund')] }, skipped, skipped)).toMatchObject([{ untestedSince: 'day 1' }]);
});

test.for([
  [['spends', 'mutates'], ['spends'], null],
  [['spends'], undefined, 'day 1'],
  [undefined, [], 'day 1'],
] as const)('a finding that was seen with the permissions %j, and not with %j, ends on %s', ([before, after, until]) => {
  const runs = [{ findings: [finding('a')], ...(before && { allowed: before }) }, { ...(after && { allowed: after }) }];
  expect(track(...runs)).toMatchObject([{ until }]);
});

test('the latest episodes come first, and then the most severe', () => {
  const latest = [finding('b', { severity: 'warning' }), finding('d'), finding('c')];
  expect(track({ findings: [finding('a')] }, { findings: latest }).map(({ title }) => title)).toEqual(['c', 'd', 'b', 'a']);
});
