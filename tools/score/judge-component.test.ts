import { describe, expect, it } from 'vitest';
import type { Finding, Suspect } from '../../packages/aisbf-check/src/model/finding.js';
import { scoreBlamedComponents } from './judge-component.js';

const node: Suspect = { factor: 'node', level: 'n1' };
const redis: Suspect = { factor: 'store', level: 'redis' };
const identity: Suspect = { factor: 'identity', level: 'ada' };
const setting: Suspect = { factor: 'setting', level: 'response_cache.ttl' };

const finding = (culprits: readonly Suspect[], rivals: Finding['rivals'] = []): Finding => ({
  id: 'some-finding',
  title: 'something is wrong',
  severity: 'error',
  symptom: null,
  layer: 'cache',
  fix: null,
  culprits,
  evidence: { inside: { failed: 1, of: 1 }, outside: { failed: 0, of: 1 }, facts: [] },
  firstCheck: 'look',
  next: 'look again',
  checks: [],
  attribution: 'attributed',
  rivals,
  waived: null,
});

const expected = (...culprits: readonly Suspect[]) =>
  ({ symptom: null, layer: 'cache', fix: 'infrastructure', exitCode: 1, culprits }) as const;

describe('the faulty component', () => {
  it('counts as named regardless of the id of the finding', () => {
    expect(scoreBlamedComponents([finding([node])], expected(node))).toEqual({ named: true, offered: true, innocent: [] });
  });

  it('is not named by a finding about another component, which is a false positive', () => {
    expect(scoreBlamedComponents([finding([redis])], expected(node))).toEqual({ named: false, offered: false, innocent: ['store redis'] });
  });

  it('counts only as offered if it is an alternative', () => {
    expect(scoreBlamedComponents([finding([redis], [[node]])], expected(node))).toEqual({ named: false, offered: true, innocent: [] });
  });

  it('is the store for a setting that all nodes share', () => {
    expect(scoreBlamedComponents([finding([redis])], expected(setting)).named).toBe(true);
  });

  it('is the node if a finding names both a node and an identity', () => {
    expect(scoreBlamedComponents([finding([node, identity])], expected(node)).named).toBe(true);
    expect(scoreBlamedComponents([finding([identity])], expected(node)).named).toBe(false);
  });

  it('is not named if there is no finding', () => {
    expect(scoreBlamedComponents([], expected(node))).toEqual({ named: false, offered: false, innocent: [] });
  });
});
