import { expect, test } from 'vitest';
import { labSpec } from '../spec/lab-spec.js';
import { searchLines } from './result-text.js';
import type { Outcome, ReproductionTrial } from './trial.js';

const RECORDED = { findings: [], passed: new Set<never>(), checks: [], failingChecks: [] };

function reportOf(outcomes: readonly Outcome[], faults = ['ttl-too-long']) {
  const trial: ReproductionTrial = {
    faults,
    replays: false,
    outcome: 'not-reproduced',
    likeness: { same: 3, of: 4, more: 0, share: 0.75 },
    findings: outcomes.map((outcome) => ({ id: 'cache-ttl-too-long', title: '', severity: 'error', outcome, same: 1, of: 2, missing: [] })),
    findsTheSame: false,
    found: [],
  };
  const search = { best: { setup: { faults: [] }, trial, labFindings: [] }, spec: labSpec({ nodes: 3 }), trials: [trial], untried: 0 };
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
