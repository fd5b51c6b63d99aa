import { expect, it } from 'vitest';
import { judged } from '../../../testing/report/a-view.js';
import { countText, factIfDefined, highestInSeconds, highestWithUnit, joinDistinct } from './fact-text.js';

const data = { ms: 1500, refused: 0, rows: [2, 2], missing: { users: ['id', 'role'] } };
const failure = judged({ check: 'revocation', node: 'aisbf-1' }, 'fail', 'it was refused');
const result = { ...failure, result: { ...failure.result, data } };

it('formats the data of a result', () => {
  expect([joinDistinct(result, 'rows'), joinDistinct(result, 'missing')]).toEqual(['2', 'users (id, role)']);
  expect([highestInSeconds(result, 'ms'), highestInSeconds(result, 'ms', 2), highestWithUnit(result, 'rows', 'reply')]).toEqual([
    '1.5',
    '1.50',
    '2 replies',
  ]);
});

it('drops a line that lacks a value, and keeps one whose value is 0', () => {
  expect(factIfDefined`${joinDistinct(result, 'ms')} ms, limit ${joinDistinct(result, 'limit')}`).toBeUndefined();
  expect(factIfDefined`${countText([], 'request')} failed`).toBeUndefined();
  expect(factIfDefined`${highestWithUnit(result, 'refused', 'write')} were refused`).toBe('0 writes were refused');
});
