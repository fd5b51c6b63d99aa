import { expect, test } from 'vitest';
import { labSpec } from '../../topology/lab-spec.js';
import { searchLines } from './result-text.js';
import type { Outcome, ReproductionTrial } from './trial.js';

const RECORDED = { findings: [], passed: new Set<never>(), checks: [], failingChecks: [] };

function reportOf(outcomes: readonly Outcome[], faults = ['ttl-too-long']) {
  const trial: ReproductionTrial = {
    faults,
    causes: faults,
    replays: false,
    outcome: 'not-reproduced',
    likeness: { same: 3, of: 4, more: 0, share: 0.75 },
    findings: outcomes.map((outcome) => ({ id: 'cache-ttl-too-long', title: '', severity: 'error', outcome, same: 1, of: 2, missing: [] })),
    findsTheSame: false,
    found: [],
  };
  const search = {
    best: { setup: { faults: [] }, trial, labFindings: [], states: [] },
    spec: labSpec({ nodes: 3 }),
    trials: [trial],
    untried: 0,
  };
  return searchLines(search, RECORDED, { test: undefined, verify: '', engine: 'native', nodeKind: 'fake' });
}

const headlineOf = (outcomes: readonly Outcome[]) => reportOf(outcomes)[0];

test('the headline names a fault that gives a part of the findings', () => {
  expect(headlineOf(['reproduced', 'not-reproduced'])).toBe(
    'NOT REPRODUCED: the lab shows only 1 of 2 findings, with the fault ttl-too-long',
  );
});

test('the headline says that no fault fits only if none gave a finding', () => {
  expect(headlineOf(['not-reproduced', 'not-reproduced'])).toContain('no fault that was tried');
});

test('counts the faults that were tried, and offers only the others', () => {
  const tried = reportOf(['not-reproduced'], ['ttl-too-long', 'node-down:aisbf-1', 'node-down:aisbf-2']);
  expect(tried).toContain('  tried      2 faults: ttl-too-long, node-down');
  expect(tried.join()).not.toContain('explain ttl-too-long');

  const untried = reportOf(['not-reproduced'], []);
  expect(untried[0]).toContain('the lab has no fault that fits');
  expect(untried).toContain('  tried      no fault');
  expect(untried.join()).toContain('explain ttl-too-long');
});

function linesOf(changes: Partial<ReproductionTrial>, of = 2) {
  const { outcome = 'reproduced' } = changes;
  const finding = { id: 'node-unreachable', title: 'n1 is down', severity: 'error', outcome, same: of, of, missing: [] } as const;
  const likeness = { same: of, of, more: 0, share: 1 };
  const trial = { faults: [], replays: false, outcome, likeness, findings: [finding, finding], findsTheSame: true, found: [], ...changes };
  const search = {
    best: { setup: { faults: [] }, trial, labFindings: [], states: [] },
    spec: labSpec({ nodes: 3 }),
    trials: [trial],
    untried: 0,
  };
  return searchLines(search, RECORDED, { test: undefined, verify: '', engine: 'native', nodeKind: 'fake' });
}

test.each<[Partial<ReproductionTrial>, string, string]>([
  [{ faults: ['node-down:n1'], causes: ['node-down:n1'] }, 'REPRODUCED with the fault node-down:n1', 'this is one cause'],
  [{ faults: ['node-down:n1'], causes: [] }, 'REPRODUCED with a fault that only gives similar failures', 'not known'],
  [
    { faults: ['node-down:n1', 'redis-full'], causes: ['redis-full'] },
    'REPRODUCED with the fault redis-full and a fault that only gives similar failures',
    'only partly known',
  ],
  [
    { faults: ['node-down:n1'], causes: [], replays: true, outcome: 'replayed' },
    'REPLAYED with the recorded responses and a fault that only gives similar failures',
    'not known',
  ],
  [{}, 'REPRODUCED on healthy nodes, without any fault', 'healthy nodes with your routes give the same result'],
])('the headline names only a fault that is a cause: %j', (trial, headline, cause) => {
  const lines = linesOf(trial);
  expect(lines.slice(0, 2)).toEqual([headline, expect.stringContaining(`  cause      ${cause}`)]);
  expect(lines.some((line) => line.includes('the fault node-down:n1 gives similar failures'))).toBe(headline.includes('similar'));
});

test.each([
  ['reproduced', 'reproduced, the same finding as the record: n1 is down'],
  ['not-reproduced', 'not reproduced, no such finding in the lab: n1 is down'],
] as const)('a finding without failed tests is %s without a count', (outcome, line) => {
  const text = linesOf({ outcome }, 0).join('\n');
  expect(text).toContain(line);
  expect(text).not.toContain('0 of 0');
});
