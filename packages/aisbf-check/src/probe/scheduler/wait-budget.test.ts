import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { sqlRequest } from '../../checks/probes/sql.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { WaitBudget } from './wait-budget.js';

const TIMEOUT: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'timed out' };
const read = get(node('n1'), '/');
const chatOver = (provider: string): HttpRequest => chat(node('n1'), 'direct', [provider]);

/** A run on a simulated clock. `cpuShare` is the share of the time in which this process is not starved. */
function simulatedRun({ observeMs = 10_000, cpuShare = 1 } = {}) {
  let nowMs = 0;
  const clock = { now: () => nowMs, unstarvedMsSince: (fromMs: number) => cpuShare * (nowMs - fromMs) };
  const budget = new WaitBudget(observeMs, { hasOnlySlowResponses: () => false }, clock);
  const wait = (ms: number): void => {
    nowMs += ms;
  };
  const send = (request: HttpRequest, ms: number, outcome = answered(200, {}, { headersMs: ms }), isLate = false): void => {
    if (request.chat !== undefined) budget.chatStarted();
    wait(ms);
    if (request.chat !== undefined) budget.chatEnded();
    budget.record(request, outcome, nowMs - ms, isLate);
  };
  const skips = (request: HttpRequest): boolean => budget.skipIfUsedUp(request) !== undefined;
  return { budget, clock, wait, send, skips };
}

describe('a sick cluster', () => {
  it('gets no more of 60 serial reads that take 6 s each once 45 s have passed', () => {
    const { budget, clock, send, skips } = simulatedRun();
    for (let count = 0; count < 60 && !skips(read); count++) send(read, 6000);
    expect(clock.now()).toBe(48_000);
    expect(budget.skipIfUsedUp(read)).toMatchObject({ kind: 'withheld', because: 'waited-too-long' });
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

  it('loses only the chats over a provider that was late, and keeps the repeat that confirms it', () => {
    const { send, skips } = simulatedRun();
    send(chatOver('beta'), 100);
    send(chatOver('alpha'), 50_000, undefined, true);
    const repeat: HttpRequest = { ...chatOver('alpha'), chat: { kind: 'direct', providers: ['alpha'], confirms: 'first' } };
    expect([chatOver('alpha'), repeat, chatOver('beta'), read].map(skips)).toEqual([true, false, false, false]);
  });

  it('gets no more reads of a store that hangs', () => {
    const { budget, wait } = simulatedRun();
    const statement = sqlRequest({ title: 'a statement', sql: 'SELECT 1' });
    wait(50_000);
    budget.record(statement, { kind: 'unanswered', class: 'store-timeout', message: 'timed out' }, 0);
    expect(budget.skipIfUsedUp(statement)?.kind).toBe('withheld');
  });
});

describe('nothing is skipped', () => {
  it('for concurrent time-outs, which count once', () => {
    const { budget, wait, skips } = simulatedRun();
    wait(11_000);
    for (let count = 0; count < 8; count++) budget.record(read, TIMEOUT, 0);
    wait(600_000);
    expect(skips(read)).toBe(false);
  });

  it('for slow models within their limit, or for the reads that wait behind them', () => {
    const { budget, send, skips } = simulatedRun();
    for (let count = 0; count < 10; count++) send(chatOver('alpha'), 50_000);
    budget.chatStarted();
    send(read, 50_000);
    expect([read, chatOver('alpha')].filter(skips)).toEqual([]);
  });

  it('for a long burst in which responses are slow but keep arriving', () => {
    const { budget, clock, wait, skips } = simulatedRun();
    for (let count = 0; count < 1000; count++) {
      wait(500);
      budget.record(read, answered(200, {}, { headersMs: 4000 }), clock.now() - 4000);
    }
    expect(skips(read)).toBe(false);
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
