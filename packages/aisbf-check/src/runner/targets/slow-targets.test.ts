import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { ledgersOf } from '../../../testing/runner/ledgers.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import type { Ledgers } from './ledger.js';
import { skipIfSlow } from './slow-targets.js';

/** Returns the ledgers after each node has given so many responses with the given duration. */
function ledgersAfter(responses: number, times: Readonly<Record<string, number>>): Ledgers {
  const { ledgers, send } = ledgersOf();
  for (const [name, ms] of Object.entries(times)) for (let nth = 0; nth < responses; nth += 1) send(get(node(name), `/${nth}`), ms);
  return ledgers;
}

const reading = get(node('n2'), '/more');

describe('a node that takes five seconds for every response', () => {
  it('gets no more reads and chats once that is known, while other nodes are quick', () => {
    const ledgers = ledgersAfter(8, { n1: 20, n2: 5000 });
    expect(skipIfSlow(ledgers, reading)).toMatchObject({
      kind: 'withheld',
      because: 'known-slow',
      detail: 'n2 takes 5.0 s or more for every response',
    });
    expect(skipIfSlow(ledgers, chat(node('n2'), 'direct', ['alpha']))?.kind).toBe('withheld');
    expect(skipIfSlow(ledgers, get(node('n1'), '/more'))).toBeUndefined();
  });

  it('still gets writes', () => {
    expect(skipIfSlow(ledgersAfter(8, { n1: 20, n2: 5000 }), { ...reading, effect: 'mutates' })).toBeUndefined();
  });

  it.each([
    ['after a few responses', ledgersAfter(7, { n1: 20, n2: 5000 })],
    ['where all nodes are slow', ledgersAfter(8, { n1: 4000, n2: 5000 })],
    ['where it is alone', ledgersAfter(8, { n2: 5000 })],
  ])('is still probed %s', (_, ledgers) => {
    expect(skipIfSlow(ledgers, reading)).toBeUndefined();
  });

  it('is still probed if one response was quick', () => {
    const ledgers = ledgersAfter(8, { n1: 20, n2: 5000 });
    ledgers.record(reading, answered(200, {}, { headersMs: 30 }), 0);
    expect(skipIfSlow(ledgers, reading)).toBeUndefined();
  });

  it('is still probed if only new connections are slow', () => {
    const ledgers = ledgersAfter(8, { n1: 20 });
    for (let nth = 0; nth < 20; nth += 1)
      ledgers.record(get(node('n2'), `/${nth}`, { fresh: true }), answered(200, {}, { headersMs: 3000 }), 0);
    expect(skipIfSlow(ledgers, reading)).toBeUndefined();
  });

  it('as a balancer still gets the requests that show which nodes it uses', () => {
    const ledgers = ledgersAfter(8, { n1: 20 });
    const to = { kind: 'balancer' } as const;
    for (let nth = 0; nth < 8; nth += 1) ledgers.record(get(to, `/${nth}`), answered(200, {}, { headersMs: 3000 }), 0);
    expect(skipIfSlow(ledgers, get(to, '/more'))).toMatchObject({ detail: 'the balancer takes 3.0 s or more for every response' });
    expect(skipIfSlow(ledgers, get(to, '/', { fresh: true }))).toBeUndefined();
  });
});
