import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { SlowPlaces } from './slow-places.js';

/** Two nodes whose responses take so long. */
function placesAfter(responses: number, times: Readonly<Record<string, number>>): SlowPlaces {
  const places = new SlowPlaces();
  for (const [name, headersMs] of Object.entries(times))
    for (let nth = 0; nth < responses; nth += 1) places.record(get(node(name), `/${nth}`), answered(200, {}, { headersMs }));
  return places;
}

const reading = get(node('n2'), '/more');

describe('a node that takes five seconds for every response', () => {
  it('gets no more reads and chats when that is known, while others are quick', () => {
    const places = placesAfter(8, { n1: 20, n2: 5000 });
    expect(places.spared(reading)).toMatchObject({
      kind: 'withheld',
      because: 'known-slow',
      detail: 'n2 takes 5.0 s or more for every response',
    });
    expect(places.spared(chat(node('n2'), 'direct', ['alpha']))?.kind).toBe('withheld');
    expect(places.spared(get(node('n1'), '/more'))).toBeUndefined();
  });

  it('gets what changes something', () => {
    expect(placesAfter(8, { n1: 20, n2: 5000 }).spared({ ...reading, effect: 'mutates' })).toBeUndefined();
  });

  it.each([
    ['after a few responses', placesAfter(7, { n1: 20, n2: 5000 })],
    ['where all nodes are slow', placesAfter(8, { n1: 4000, n2: 5000 })],
    ['where it is alone', placesAfter(8, { n2: 5000 })],
  ])('goes on to be probed %s', (_, places) => {
    expect(places.spared(reading)).toBeUndefined();
  });

  it('goes on to be probed where one response came in time', () => {
    const places = placesAfter(8, { n1: 20, n2: 5000 });
    places.record(reading, answered(200, {}, { headersMs: 30 }));
    expect(places.spared(reading)).toBeUndefined();
  });

  it('goes on to be probed where only new connections are slow', () => {
    const places = placesAfter(8, { n1: 20 });
    for (let nth = 0; nth < 20; nth += 1)
      places.record(get(node('n2'), `/${nth}`, { fresh: true }), answered(200, {}, { headersMs: 3000 }));
    expect(places.spared(reading)).toBeUndefined();
  });

  it('which is the balancer gets those that show which nodes it uses', () => {
    const places = placesAfter(8, { n1: 20 });
    const to = { kind: 'balancer' } as const;
    for (let nth = 0; nth < 8; nth += 1) places.record(get(to, `/${nth}`), answered(200, {}, { headersMs: 3000 }));
    expect(places.spared(get(to, '/more'))).toMatchObject({ detail: 'the balancer takes 3.0 s or more for every response' });
    expect(places.spared(get(to, '/', { fresh: true }))).toBeUndefined();
  });
});
