import { expect, test } from 'vitest';
import { aFinding, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { redisRequest } from '../engine/probes/redis.js';
import { createProgress } from './progress.js';

const view = viewOf([
  judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine'),
  judged({ check: 'node-health', node: 'n2' }, 'fail', 'no'),
]);

function follow(isTTY: boolean): string {
  const written: string[] = [];
  const progress = createProgress({ isTTY, columns: 30, write: (text) => written.push(text) });
  if (view.record.planned !== undefined) progress.event(view.record.planned);
  progress.event({ type: 'observed', observation: observed(httpRequest('n1')) });
  progress.done();
  return written.join('');
}

test('a pipe gets only the number of tests, without escapes', () => {
  const text = follow(false);
  expect(text.split('\n').slice(0, -1)).toEqual(['running 2 tests']);
  expect(text).not.toContain('\u001b');
});

test('a terminal gets a status line that fits its width and is cleared at the end', () => {
  const text = follow(true);
  const frames = text.split('\r\u001b[2K');
  expect(frames.some((frame) => frame.startsWith('1 sent'))).toBe(true);
  expect(frames.slice(2).every((frame) => frame.length < 30)).toBe(true);
  expect(frames.at(-1)).toBe('');
});

test('a terminal gets an early finding on one line, which the report replaces', () => {
  const written: string[] = [];
  const progress = createProgress({ isTTY: true, columns: 20, write: (text) => written.push(text) });
  progress.finding(aFinding({ title: 'n2 does\nnot respond', severity: 'error' }));
  expect(written.join('')).toBe('\r\u001b[2Kso far: n2 does not\n');
  progress.done();
  expect(written.at(-1)).toBe('\u001b[1A\u001b[2K');
});

test('an early finding that is not among the final ones is reported as revised', () => {
  const written: string[] = [];
  const progress = createProgress({ write: (text) => written.push(text) });
  const [kept, lost] = [aFinding({ id: 'kept' }), aFinding({ id: 'lost', title: 'n2 does not respond' })];
  progress.finding(kept);
  progress.finding(lost);
  progress.revise([kept]);
  expect(written.slice(2)).toEqual(['withdrawn: n2 does not respond\n']);
});

test('the lines of a log do not grow with the nodes or specs that fail', () => {
  const written: string[] = [];
  const progress = createProgress({ write: (text) => written.push(text) });
  for (const node of ['n1', 'n2', 'n3', 'n4']) {
    progress.waiting([node], 3);
    progress.finding(aFinding({ culprits: [{ factor: 'node', level: node }] }));
  }
  expect(written.map((line) => line.split(':')[0])).toEqual(['waiting', 'so far', 'waiting']);
});

test('a store that refuses connections is announced immediately, and only once', () => {
  const written: string[] = [];
  const progress = createProgress({ write: (text) => written.push(text) });
  const outcome = { kind: 'unanswered', class: 'store-refused', message: 'connect ECONNREFUSED 127.0.0.1:6379' } as const;
  for (const name of ['time', 'watch'] as const)
    progress.event({ type: 'observed', observation: { ...observed(redisRequest({ name })), outcome } });
  expect(written).toEqual(['seen: Redis refused a connection\n']);
});

test('the status line says what the run is waiting for, until that ends', () => {
  const written: string[] = [];
  const progress = createProgress({ isTTY: true, write: (text) => written.push(text) });
  progress.pending(['beta on n2']);
  progress.event({ type: 'observed', observation: observed(httpRequest('n1')) });
  expect(written.at(-1)).toContain('1 sent, 0 chats · waiting for beta on n2');
  progress.pending([]);
  expect(written.at(-1)).not.toContain('waiting');
});

test('the status line counts the tests that have ended', () => {
  const written: string[] = [];
  const { tally } = createProgress({ isTTY: true, write: (text) => written.push(text) });
  tally.planned(view.ctx.cluster, view.record.planned?.cells ?? []);
  for (const { test } of view.cases.slice(1)) tally.ended(test, 'pass');
  expect(written.at(-1)).toContain('1 of 2 tests ended · 0 sent');
});
