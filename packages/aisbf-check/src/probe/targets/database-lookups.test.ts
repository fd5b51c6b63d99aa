import { expect, it } from 'vitest';
import { clusterOf } from '../../../testing/probe/clusters.js';
import { get, node } from '../../../testing/probe/requests.js';
import type { Outcome } from '../../model/observation.js';
import { knownSilence, lookUpOutcome, reachedBy } from './database-lookups.js';
import { ReachLedger } from './reach.js';

const silence: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'nothing came' };
const cluster = clusterOf(['http://a', 'http://b']);
const balancer = { kind: 'balancer' } as const;
const wrong = { kind: 'wrong' } as const;
const lookUp = (to: Parameters<typeof get>[0]) => ({ ...get(to, '/health'), bearer: wrong });

it('look-ups that hang are given up by themselves, and through the balancer once every node hangs', () => {
  const reach = new ReachLedger(2);
  const hang = (id: string): void => {
    for (let times = 0; times < 2; times++) {
      const [, lookUps = ''] = reachedBy(lookUp(node(id)), cluster);
      reach.record(lookUps, silence);
    }
  };
  hang('n1');
  expect(knownSilence(reach, lookUp(node('n1')), cluster)).toMatchObject({ class: 'headers-timeout' });
  expect(knownSilence(reach, get(node('n1'), '/'), cluster)).toBeUndefined();
  expect(knownSilence(reach, lookUp(balancer), cluster)).toBeUndefined();
  hang('n2');
  expect(knownSilence(reach, lookUp(balancer), cluster)).toMatchObject({ class: 'headers-timeout' });
  expect(knownSilence(reach, get(balancer, '/'), cluster)).toBeUndefined();
});

it('a server error that took long is silence for look-ups; a quick one and a late page are responses', () => {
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

it('a node that responded is given up after a row of time-outs, unless all of them may have waited for something behind it', () => {
  const reach = new ReachLedger(2);
  const response: Outcome = {
    kind: 'answered',
    answer: { kind: 'http', status: 200, headers: {}, body: '', truncated: false, headersMs: 1 },
  };
  reach.record('n1', response);
  for (let times = 0; times < 20; times++) reach.record('n1', silence, false);
  expect(reach.knownOutcome('n1')).toBeUndefined();
  for (let times = 0; times < 2; times++) reach.record('n1', silence, true);
  expect(reach.knownOutcome('n1')).toMatchObject({ class: 'headers-timeout' });
  reach.record('n1', response);
  expect(reach.knownOutcome('n1')).toBeUndefined();
});
