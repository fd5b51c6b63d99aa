import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { clusterOf, LIMITS } from '../../../testing/runner/clusters.js';
import { ledgersOf, TIMEOUT } from '../../../testing/runner/ledgers.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import { sqlRequest } from '../../engine/probes/sql.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { skipIfBudgetUsedUp } from './wait-budget.js';

const read = get(node('n1'), '/');
const chatOver = (provider: string): HttpRequest => chat(node('n1'), 'direct', [provider]);
const repeatOver = (provider: string): HttpRequest => ({
  ...chatOver(provider),
  chat: { kind: 'direct', providers: [provider], confirms: 'first' },
});

function simulatedRun({ observeMs = 10_000, cpuShare = 1 } = {}) {
  const { ledgers, wait, send } = ledgersOf(clusterOf([], { limits: { ...LIMITS, observeMs } }), cpuShare);
  const skips = (request: HttpRequest): boolean => skipIfBudgetUsedUp(ledgers, request) !== undefined;
  return { ledgers, clock: ledgers.clock, wait, send, skips };
}

describe('a sick cluster', () => {
  it('gets no more of 60 serial reads that take 6 s each once 45 s have passed', () => {
    const { ledgers, clock, send, skips } = simulatedRun();
    for (let count = 0; count < 60 && !skips(read); count++) send(read, 6000);
    expect(clock.now()).toBe(48_000);
    expect(skipIfBudgetUsedUp(ledgers, read)).toMatchObject({ kind: 'withheld', because: 'waited-too-long' });
  });

  it('still gets writes, specs, requests to healthy nodes and the first chat over each provider', () => {
    const { send, skips } = simulatedRun();
    send(read, 50_000, TIMEOUT);
    expect([{ ...read, effect: 'mutates' as const }, { ...read, step: {} }, get(node('n2'), '/'), chatOver('alpha')].filter(skips)).toEqual(
      [],
    );
    send(chatOver('alpha'), 100);
    expect([read, chatOver('alpha'), chatOver('beta')].map(skips)).toEqual([true, true, false]);
  });

  it.each([
    ['twice in a row', [24_000, 24_000]],
    ['by more than the whole budget', [50_000]],
  ])('loses only the chats over a provider that was late %s, also through the balancer', (_, durationsMs) => {
    const { send, skips } = simulatedRun();
    send(chatOver('beta'), 100);
    for (const ms of durationsMs) send(chatOver('alpha'), ms, undefined, true);
    const overAlpha = [chatOver('alpha'), repeatOver('alpha'), chat({ kind: 'balancer' }, 'direct', ['alpha'])];
    const others = [chatOver('beta'), chat(node('n2'), 'direct', ['alpha']), chat({ kind: 'balancer' }, 'direct', ['beta']), read];
    expect(overAlpha.map(skips)).toEqual([true, true, true]);
    expect(others.filter(skips)).toEqual([]);
  });

  it('is not excused by a chat that was slow on that node only', () => {
    const { send, skips } = simulatedRun();
    send(chatOver('alpha'), 3000);
    send(chat(node('n2'), 'direct', ['alpha']), 100);
    for (let count = 0; count < 15; count++) send(read, 3000);
    expect(skips(read)).toBe(true);
  });

  it.each([
    [[], true],
    [['working'], false],
  ])('with two providers that time out after %j, gets no chat over a third: %s', (working, isSkipped) => {
    const { send, skips } = simulatedRun();
    for (const provider of working) send(chatOver(provider), 100);
    for (const provider of ['alpha', 'beta']) send(chatOver(provider), 60_000, TIMEOUT);
    expect(skips(chatOver('gamma'))).toBe(isSkipped);
  });

  it('still gets the repeat of a single late chat', () => {
    const { send, skips } = simulatedRun();
    send(read, 50_000, TIMEOUT);
    send(chatOver('alpha'), 5000, undefined, true);
    expect([chatOver('alpha'), repeatOver('alpha')].map(skips)).toEqual([true, false]);
  });

  it('gets no more reads of a store that hangs', () => {
    const { ledgers, wait } = simulatedRun();
    const statement = sqlRequest({ title: 'a statement', sql: 'SELECT 1' });
    wait(50_000);
    ledgers.record(statement, { kind: 'unanswered', class: 'store-timeout', message: 'timed out' }, 0);
    expect(skipIfBudgetUsedUp(ledgers, statement)?.kind).toBe('withheld');
  });
});

describe('an overdue run', () => {
  it('skips a node that cost it less than the whole budget, even for a first chat, but no write, spec or healthy node', () => {
    const { wait, send, skips } = simulatedRun();
    send(read, 11_000, TIMEOUT);
    send(read, 3000);
    wait(60_000);
    expect(skips(read)).toBe(false);
    wait(1000);
    expect([read, chatOver('alpha'), repeatOver('alpha')].map(skips)).toEqual([true, true, true]);
    expect([{ ...read, effect: 'mutates' as const }, { ...read, step: {} }, get(node('n2'), '/')].filter(skips)).toEqual([]);
  });

  it('skips the balancer in front of a slow node only after the balancer has stalled too', () => {
    const { wait, send, skips } = simulatedRun();
    const throughBalancer = get({ kind: 'balancer' }, '/');
    send(read, 13_000);
    send(get(node('n2'), '/'), 10);
    wait(70_000);
    expect(skips(throughBalancer)).toBe(false);
    send(throughBalancer, 3000);
    expect(skips(throughBalancer)).toBe(true);
  });

  it.each([
    ['a slow node', 6, node('n1'), false],
    ['a slow balancer', 6, { kind: 'balancer' } as const, false],
    ['a node that timed out', 0, node('n1'), true],
  ])('times %s on %i new connections before it gives up', (_, expected, to, hasTimedOut) => {
    const { send, skips } = simulatedRun();
    if (hasTimedOut) send(get(to, '/'), 2000, TIMEOUT);
    const fresh = { ...get(to, '/'), fresh: true };
    for (let count = 0; count < 20; count++) send(get(to, '/'), 5000);
    let sent = 0;
    for (; sent < 20 && !skips(fresh); sent++) send(fresh, 5000);
    expect(sent).toBe(expected);
  });

  it('still sends the chat during which a store is timed', () => {
    const { send, skips } = simulatedRun();
    for (let count = 0; count < 10; count++) send(chatOver('alpha'), 8000, undefined, true);
    const timing: HttpRequest = { ...chatOver('alpha'), chat: { kind: 'direct', providers: ['alpha'], timesStore: true } };
    expect([chatOver('alpha'), timing].map(skips)).toEqual([true, false]);
  });

  it('skips the balancer at once if all nodes are slow', () => {
    const { wait, send, skips } = simulatedRun();
    send(read, 13_000);
    wait(70_000);
    expect(skips(get({ kind: 'balancer' }, '/'))).toBe(true);
  });

  it('is overdue after 75 s even on a busy machine', () => {
    const { wait, send, skips } = simulatedRun({ cpuShare: 0.7 });
    send(read, 20_000, TIMEOUT);
    wait(55_000);
    expect(skips(read)).toBe(true);
  });

  it('skips a node whose chats are mostly late, although no provider is late twice in a row', () => {
    const { wait, send, skips } = simulatedRun();
    for (const provider of ['a', 'b', 'c', 'd', 'e', 'f']) send(chatOver(provider), 8000, undefined, true);
    expect([read, chatOver('g')].filter(skips)).toEqual([]);
    wait(27_000);
    expect([read, chatOver('g'), get(node('n2'), '/')].map(skips)).toEqual([true, true, false]);
  });
});

it.each([
  { stalls: '0-60', isUsedUp: true },
  { stalls: '47-50 0-60', isUsedUp: true },
  { stalls: '0-13 30-43', isUsedUp: true },
  { stalls: '0-20 10-26', isUsedUp: true },
  { stalls: '0-20 10-24', isUsedUp: false },
  { stalls: '5-8 12-15 0-24', isUsedUp: false },
])('time-outs in the seconds $stalls use up the budget of 25 s: $isUsedUp', ({ stalls, isUsedUp }) => {
  const { ledgers, clock, wait, skips } = simulatedRun();
  for (const stall of stalls.split(' ')) {
    const [fromMs = 0, endMs = 0] = stall.split('-').map((second) => Number(second) * 1000);
    wait(endMs - clock.now());
    ledgers.record(read, TIMEOUT, fromMs);
  }
  wait(60_000 - clock.now());
  expect([read, get(node('n2'), '/')].map(skips)).toEqual([isUsedUp, false]);
});

describe('nothing is skipped', () => {
  it('for concurrent time-outs, which count once', () => {
    const { ledgers, wait, skips } = simulatedRun();
    wait(11_000);
    for (let count = 0; count < 8; count++) ledgers.record(read, TIMEOUT, 0);
    wait(600_000);
    expect(skips(read)).toBe(false);
  });

  it('for slow models within their limit, or for the reads that wait behind them', () => {
    const { send, skips } = simulatedRun();
    for (let count = 0; count < 10; count++) send(chatOver('alpha'), 50_000);
    send(read, 50_000);
    expect([read, chatOver('alpha')].filter(skips)).toEqual([]);
  });

  it('for model listings that take seconds', () => {
    const { send, skips } = simulatedRun();
    for (let count = 0; count < 30; count++) send(get(node('n1'), '/api/models'), 4000);
    expect([read, chatOver('alpha')].filter(skips)).toEqual([]);
  });

  it('for a provider that is late now and then, however long the run is', () => {
    const { send, skips } = simulatedRun();
    for (let count = 0; count < 100; count++) {
      send(chatOver('alpha'), 5000, undefined, true);
      send(repeatOver('alpha'), 1000);
    }
    expect(skips(chatOver('alpha'))).toBe(false);
  });

  it('for a long burst in which responses are slow but keep arriving', () => {
    const { ledgers, clock, wait, send, skips } = simulatedRun();
    send(read, 10);
    for (let count = 0; count < 1000; count++) {
      wait(500);
      ledgers.record(read, answered(200, {}, { headersMs: 4000 }), clock.now() - 4000);
    }
    expect(skips(read)).toBe(false);
  });

  it('that a spec needs, after the reads of other checks timed out', () => {
    const { ledgers, send, skips } = simulatedRun();
    const needed = [get(node('n1'), '/api/rotations'), chatOver('alpha')];
    for (const { key } of needed) ledgers.specProbes.add(key);
    send(read, 100_000, TIMEOUT);
    expect([read, ...needed].filter(skips)).toEqual([read]);
  });

  it('for steps of specs that time out', () => {
    const { send, skips } = simulatedRun();
    send({ ...read, step: {} }, 600_000, TIMEOUT);
    expect(skips(read)).toBe(false);
  });

  it.each([
    ['while this machine is starved', { cpuShare: 0.2 }],
    ['during a long observation period', { observeMs: 300_000 }],
  ])('%s', (_, options) => {
    const { send, skips } = simulatedRun(options);
    send(read, 100_000, TIMEOUT);
    expect(skips(read)).toBe(false);
  });
});
