import { expect, it } from 'vitest';
import { judged } from '../../../testing/report/a-view.js';
import { counted, fact, inSeconds, listed, quantity } from './fact-text.js';

const data = { ms: 1500, refused: 0, rows: [2, 2], missing: { users: ['id', 'role'] } };
const failure = judged({ check: 'revocation', node: 'aisbf-1' }, 'fail', 'it was refused');
const result = { ...failure, verdict: { ...failure.verdict, data } };

it('formats the data of a result', () => {
  expect([listed(result, 'rows'), listed(result, 'missing')]).toEqual(['2', 'users (id, role)']);
  expect([inSeconds(result, 'ms'), inSeconds(result, 'ms', 2), quantity(result, 'rows', 'reply')]).toEqual(['1.5', '1.50', '2 replies']);
});

it('drops a line that lacks a value, and keeps one whose value is 0', () => {
  expect(fact`${listed(result, 'ms')} ms, limit ${listed(result, 'limit')}`).toBeUndefined();
  expect(fact`${counted([], 'request')} failed`).toBeUndefined();
  expect(fact`${quantity(result, 'refused', 'write')} were refused`).toBe('0 writes were refused');
});
