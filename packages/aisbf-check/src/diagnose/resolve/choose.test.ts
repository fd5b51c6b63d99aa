import { describe, expect, it } from 'vitest';
import type { Claim } from '../rule.js';
import { choose } from './choose.js';
import { transitiveOrderOf } from './outranks.js';

const claim = (rule: string, explains: readonly string[]): Claim => ({
  rule,
  explains,
  comparedWith: 'same-questions',
  wording: { id: rule, variants: [], values: {} },
  finding: {
    id: rule,
    title: rule,
    severity: 'error',
    symptom: null,
    layer: null,
    fix: null,
    culprits: [],
    facts: [],
    firstCheck: '',
    next: '',
    attribution: 'attributed',
    rivals: [],
  },
});
const chosen = (claims: readonly Claim[], failedIds: readonly string[], inconclusiveIds: readonly string[] = []) =>
  choose(claims, new Set(failedIds), new Set(inconclusiveIds), transitiveOrderOf({ exact: ['vague'] })).map((one) => one.rule);

describe('the choice among claims', () => {
  it('prefers one claim that explains everything to several that do so together', () => {
    expect(chosen([claim('a', ['1', '2']), claim('b', ['3']), claim('all', ['1', '2', '3'])], ['1', '2', '3'])).toEqual(['all']);
  });

  it('picks the preferred of two equivalent claims, or else the earlier one', () => {
    expect(chosen([claim('vague', ['1', '2']), claim('exact', ['1', '2'])], ['1', '2'])).toEqual(['exact']);
    expect(chosen([claim('one', ['1', '2']), claim('other', ['1', '2'])], ['1', '2'])).toEqual(['one']);
  });

  it('picks the preferred claim over a larger one, unless the larger one saves a claim', () => {
    const claims = [claim('vague', ['1', '2']), claim('exact', ['1']), claim('other', ['2', '3'])];
    expect(chosen(claims, ['1', '2', '3'])).toEqual(['exact', 'other']);
    expect(chosen(claims.slice(0, 2), ['1', '2'])).toEqual(['vague']);
  });

  it('picks one of three equivalent claims if the last outranks the first', () => {
    expect(chosen([claim('vague', ['1']), claim('between', ['1']), claim('exact', ['1'])], ['1'])).toEqual(['between']);
  });

  it('finds the smallest cover where taking the largest first does not', () => {
    const claims = [claim('big', ['1', '2', '3', '4']), claim('left', ['1', '2', '5']), claim('right', ['3', '4', '6'])];
    expect(chosen(claims, ['1', '2', '3', '4', '5', '6'])).toEqual(['left', 'right']);
  });

  it('covers what can be covered', () => {
    expect(chosen([claim('a', ['1'])], ['1', '2'])).toEqual(['a']);
  });

  it('uses claims that explain no failure only for the remaining inconclusive test cases', () => {
    const claims = [claim('failure', ['1', 'x']), claim('inconclusive', ['x', 'y']), claim('redundant', ['x'])];
    expect(chosen(claims, ['1'], ['x', 'y'])).toEqual(['failure', 'inconclusive']);
  });

  it('handles many claims deterministically', () => {
    const failedIds = Array.from({ length: 40 }, (_, index) => String(index));
    const claims = failedIds.map((id) => claim(`only-${id}`, [id, `${(Number(id) + 1) % 40}`]));
    const once = chosen(claims, failedIds);
    expect(once.length).toBeLessThan(30);
    expect(chosen(claims, failedIds)).toEqual(once);
  });

  it('picks nothing if no test case failed or is inconclusive', () => {
    expect(chosen([claim('a', ['1'])], [])).toEqual([]);
  });
});
