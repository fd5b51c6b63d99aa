import type { Document, Finding } from 'aisbf-check/runs';
import { expect, it } from 'vitest';
import { expectedFinding, suspect } from '../../../packages/lab/src/faults/expect.js';
import { judgeVariation, type VariationResult } from './judge-variation.js';

const down: Finding = {
  id: 'cache-unreachable',
  title: '',
  severity: 'error',
  symptom: null,
  layer: 'cache',
  fix: 'infrastructure',
  culprits: [{ factor: 'store', level: 'redis' }],
  evidence: { inside: { failed: 1, of: 1 }, outside: { failed: 0, of: 1 }, facts: [] },
  firstCheck: '',
  next: '',
  checks: [],
  attribution: 'attributed',
  rivals: [],
  waived: null,
};
const named: Finding = { ...down, id: 'named', severity: 'warning', culprits: [suspect.balancer] };
const other: Finding = { ...named, id: 'other' };

type Row = [string, VariationResult, readonly Finding[], Document['exitCode']];

it.each<Row>([
  ['the named warning', 'right', [named], 0],
  ['silence', 'missed', [], 0],
  ['the named warning twice', 'accused', [named, { ...named }], 0],
  ['the named finding as an error', 'accused', [{ ...named, severity: 'error' }], 1],
  ['another warning', 'accused', [named, other], 0],
  ['exit code 2', 'inconclusive', [named], 2],
])('alone, %s is %s', (_, result, findings, exitCode) => {
  expect(judgeVariation({ findings, exitCode }, { requiredWarning: 'named' })).toBe(result);
});

it.each<Row>([
  ['the fault', 'right', [down], 1],
  ['the fault and the named warning', 'right', [named, down], 1],
  ['the named warning only', 'missed', [named], 0],
  ['the fault as a warning', 'missed', [down], 0],
  ['the fault and something else', 'accused', [down, other], 1],
])('in a pair, %s is %s', (_, result, findings, exitCode) => {
  const fault = expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] });
  expect(judgeVariation({ findings, exitCode }, { requiredWarning: 'named' }, fault)).toBe(result);
});
