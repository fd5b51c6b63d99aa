import { expect, test } from 'vitest';
import { backoffMs, isRetryable, type ResponseHead } from './retry-delay.js';

const response = (headers: Readonly<Record<string, string>>, status = 429): ResponseHead => ({ status, header: (name) => headers[name] });
const dateIn = (seconds: number): string => new Date(Date.now() + seconds * 1000).toUTCString();

test.each([0.5, 60, 61, 120])('the SDK waits for a Retry-After of %d s', (seconds) => {
  const limited = response({ 'retry-after': String(seconds) });
  expect([isRetryable(limited), backoffMs(limited, 1)]).toEqual([true, seconds * 1000]);
});

test('the SDK waits until a date', () => {
  expect(backoffMs(response({ 'retry-after': dateIn(100) }), 0)).toBeCloseTo(100_000, -4);
});

test.each([
  ['no header', {}],
  ['zero', { 'retry-after': '0' }],
  ['a negative delay', { 'retry-after': '-5' }],
  ['a word', { 'retry-after': 'soon' }],
  ['a past date', { 'retry-after': dateIn(-100) }],
])('with %s, the second delay is up to a second', (_title, headers) => {
  expect(isRetryable(response(headers))).toBe(true);
  expect(backoffMs(response(headers), 1)).toBeGreaterThanOrEqual(750);
  expect(backoffMs(response(headers), 1)).toBeLessThanOrEqual(1000);
});

test.each([
  ['a delay above 120 s', response({ 'retry-after': '120.5' })],
  ['a status that rejects the request', response({ 'retry-after': '1' }, 400)],
])('the SDK does not retry after %s', (_title, rejected) => {
  expect(isRetryable(rejected)).toBe(false);
});
