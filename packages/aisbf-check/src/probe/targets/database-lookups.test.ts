import { expect, it } from 'vitest';
import { clusterOf } from '../../../testing/probe/clusters.js';
import { get, node } from '../../../testing/probe/requests.js';
import type { Outcome } from '../../model/observation.js';
import { lookUpOutcome, lookupTargetOf } from './database-lookups.js';
import { TargetHealth } from './target-health.js';

const silence: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'nothing came' };
const cluster = clusterOf(['http://a', 'http://b']);
const balancer = { kind: 'balancer' } as const;
const wrong = { kind: 'wrong' } as const;
const lookUp = (to: Parameters<typeof get>[0]) => ({ ...get(to, '/health'), bearer: wrong });

it('hanging lookups are given up separately from their node, and through the balancer once they hang on every node', () => {
  const health = new TargetHealth(cluster);
  const hang = (id: string): void => {
    for (let times = 0; times < cluster.limits.perNode; times++) health.recordReachability(lookupTargetOf(id), silence);
  };
  hang('n1');
  expect(health.knownFailure(lookUp(node('n1')))).toMatchObject({ class: 'headers-timeout' });
  expect(health.knownFailure(get(node('n1'), '/'))).toBeUndefined();
  expect(health.knownFailure(lookUp(balancer))).toBeUndefined();
  hang('n2');
  expect(health.knownFailure(lookUp(balancer))).toMatchObject({ class: 'headers-timeout' });
  expect(health.knownFailure(get(balancer, '/'))).toBeUndefined();
});

it('a slow server error counts as a time-out of lookups, but a quick error and a slow page do not', () => {
  const response = (status: number, headersMs: number): Outcome => ({
    kind: 'answered',
    answer: { kind: 'http', status, headers: {}, body: '', truncated: false, headersMs },
  });
  expect(lookUpOutcome(response(500, 10_040))).toMatchObject({
    class: 'headers-timeout',
    message: 'requests that need the database get HTTP 500 after 10 s',
  });
  for (const other of [response(500, 20), response(200, 10_000), silence]) expect(lookUpOutcome(other)).toBe(other);
});

it('a node that has responded is given up after many time-outs in a row, unless all may be due to a store or provider', () => {
  const health = new TargetHealth(cluster);
  const response: Outcome = {
    kind: 'answered',
    answer: { kind: 'http', status: 200, headers: {}, body: '', truncated: false, headersMs: 1 },
  };
  health.recordReachability('n1', response);
  for (let times = 0; times < 20; times++) health.recordReachability('n1', silence, false);
  expect(health.knownFailureOf('n1')).toBeUndefined();
  for (let times = 0; times < 2; times++) health.recordReachability('n1', silence, true);
  expect(health.knownFailureOf('n1')).toMatchObject({ class: 'headers-timeout' });
  health.recordReachability('n1', response);
  expect(health.knownFailureOf('n1')).toBeUndefined();
});
