import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { clusterOf } from '../../../testing/probe/clusters.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { TargetHealth } from './target-health.js';

/** Returns the health after each target has given so many responses with the given duration. */
function healthAfter(responses: number, times: Readonly<Record<string, number>>): TargetHealth {
  const health = new TargetHealth(clusterOf([]));
  for (const [name, headersMs] of Object.entries(times))
    for (let nth = 0; nth < responses; nth += 1) health.record(get(node(name), `/${nth}`), answered(200, {}, { headersMs }));
  return health;
}

const reading = get(node('n2'), '/more');

describe('a node that takes five seconds for every response', () => {
  it('gets no more reads and chats once that is known, while other nodes are quick', () => {
    const health = healthAfter(8, { n1: 20, n2: 5000 });
    expect(health.skipIfSlow(reading)).toMatchObject({
      kind: 'withheld',
      because: 'known-slow',
      detail: 'n2 takes 5.0 s or more for every response',
    });
    expect(health.skipIfSlow(chat(node('n2'), 'direct', ['alpha']))?.kind).toBe('withheld');
    expect(health.skipIfSlow(get(node('n1'), '/more'))).toBeUndefined();
  });

  it('still gets writes', () => {
    expect(healthAfter(8, { n1: 20, n2: 5000 }).skipIfSlow({ ...reading, effect: 'mutates' })).toBeUndefined();
  });

  it.each([
    ['after a few responses', healthAfter(7, { n1: 20, n2: 5000 })],
    ['where all nodes are slow', healthAfter(8, { n1: 4000, n2: 5000 })],
    ['where it is alone', healthAfter(8, { n2: 5000 })],
  ])('is still probed %s', (_, health) => {
    expect(health.skipIfSlow(reading)).toBeUndefined();
  });

  it('is still probed if one response was quick', () => {
    const health = healthAfter(8, { n1: 20, n2: 5000 });
    health.record(reading, answered(200, {}, { headersMs: 30 }));
    expect(health.skipIfSlow(reading)).toBeUndefined();
  });

  it('is still probed if only new connections are slow', () => {
    const health = healthAfter(8, { n1: 20 });
    for (let nth = 0; nth < 20; nth += 1)
      health.record(get(node('n2'), `/${nth}`, { fresh: true }), answered(200, {}, { headersMs: 3000 }));
    expect(health.skipIfSlow(reading)).toBeUndefined();
  });

  it('as a balancer still gets the requests that show which nodes it uses', () => {
    const health = healthAfter(8, { n1: 20 });
    const to = { kind: 'balancer' } as const;
    for (let nth = 0; nth < 8; nth += 1) health.record(get(to, `/${nth}`), answered(200, {}, { headersMs: 3000 }));
    expect(health.skipIfSlow(get(to, '/more'))).toMatchObject({ detail: 'the balancer takes 3.0 s or more for every response' });
    expect(health.skipIfSlow(get(to, '/', { fresh: true }))).toBeUndefined();
  });
});
