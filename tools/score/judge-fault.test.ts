import { describe, expect, it } from 'vitest';
import type { Finding } from '../../packages/aisbf-check/src/model/finding.js';
import type { Document } from '../../packages/aisbf-check/src/report/document.js';
import { finding } from '../../packages/lab/testing/finding.js';
import { judgeFault } from './judge-fault.js';

const expected = {
  symptom: 'every-other-request-fails',
  layer: 'node',
  fix: 'infrastructure',
  exitCode: 1,
  culprits: [
    { factor: 'node', level: 'n1' },
    { factor: 'provider', level: 'alpha' },
  ],
} as const;

const document = (findings: readonly Finding[], exitCode: Document['exitCode'] = 1): Document => ({
  version: 1,
  cluster: 'example',
  contract: 'aisbf-0.99',
  verdict: 'fail',
  exitCode,
  findings,
  checks: [],
  coverage: { evaluated: 0, of: 0, notCovered: [] },
  inconclusive: [],
  spent: { requests: 0, completions: 0 },
  record: null,
});

const judged = (...findings: readonly Finding[]) => judgeFault(document(findings), expected);
const node = { factor: 'node', level: 'n1' } as const;

describe('judgeFault', () => {
  it('accepts the expected finding with its suspects in any order', () => {
    expect(judged(finding())).toMatchObject({
      detected: true,
      culprit: true,
      layer: true,
      fix: true,
      symptom: true,
      exitCode: true,
      falseBlame: 0,
    });
  });

  it('counts no finding as a miss without false positives', () => {
    expect(judged()).toMatchObject({ detected: false, culprit: false, layer: false, fix: false, symptom: false, falseBlame: 0 });
  });

  it('counts a finding that lacks a suspect as a false positive', () => {
    expect(judged(finding({ culprits: [node] }))).toMatchObject({ detected: true, culprit: false, layer: true, fix: true, falseBlame: 1 });
  });

  it('counts an additional finding as a false positive', () => {
    expect(judged(finding({ culprits: [node], layer: 'database' }), finding())).toMatchObject({
      culprit: true,
      layer: true,
      falseBlame: 1,
    });
  });

  it.each([
    ['layer', { layer: 'database' }],
    ['fix', { fix: 'route-policy' }],
    ['symptom', { symptom: null }],
  ] as const)('another %s is told', (what, more) => {
    expect(judged(finding(more))).toMatchObject({ culprit: true, [what]: false });
  });

  it('reports a wrong exit code', () => {
    expect(judgeFault(document([finding()], 0), expected)).toMatchObject({ exitCode: false });
  });
});
