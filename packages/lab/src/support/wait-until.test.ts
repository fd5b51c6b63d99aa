import { expect, test, vi } from 'vitest';
import { waitUntil } from './wait-until.js';

const late = new Error('late');
const within = (timeoutMs: number) => ({ timeoutMs, intervalMs: 1, timeoutError: () => late });

test('a wait ends with the first try that succeeds', async () => {
  let tries = 0;
  await waitUntil(() => ++tries >= 3, within(600_000));
  expect(tries).toBe(3);
});

test.each([
  ['stays false', () => false],
  ['hangs', () => new Promise<boolean>(() => undefined)],
])("a condition that %s gives the caller's error", async (_, isMet) => {
  await expect(waitUntil(isMet, within(5))).rejects.toBe(late);
});

test('an error of the condition ends the wait', async () => {
  const broken = new Error('broken');
  await expect(waitUntil(() => Promise.reject(broken), within(600_000))).rejects.toBe(broken);
});

test('no try follows the time-out', async () => {
  const isMet = vi.fn(() => false);
  await expect(waitUntil(isMet, within(5))).rejects.toBe(late);
  isMet.mockClear();
  let laterTries = 0;
  await waitUntil(() => ++laterTries >= 3, within(600_000));
  expect(isMet).not.toHaveBeenCalled();
});
