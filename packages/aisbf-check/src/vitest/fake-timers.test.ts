import { afterEach, expect, test, vi } from 'vitest';
import { assertTimersFire } from './fake-timers.js';

afterEach(() => void vi.useRealTimers());

test.for<Parameters<typeof vi.useFakeTimers>[0]>([{}, { toFake: ['setImmediate'] }])(
  'fake timers with %j are refused, and stay on',
  (options) => {
    vi.useFakeTimers(options);
    expect(assertTimersFire).toThrow('fake timers are on');
    expect(vi.isFakeTimers()).toBe(true);
  },
);

test('a fake setTimeout alone gets a warning', () => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  assertTimersFire();
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('never times out'));
});

test.for<[string, () => unknown]>([
  ['timers that are real again', () => vi.useFakeTimers().useRealTimers()],
  ['a fake date', () => vi.useFakeTimers({ toFake: ['Date'] })],
  ['a set system time', () => vi.setSystemTime(0)],
  ['timers that advance with the time', () => vi.useFakeTimers({ shouldAdvanceTime: true })],
  ['timers that advance at once', () => vi.useFakeTimers().setTimerTickMode('nextTimerAsync')],
])('a run may have %s', ([, setUp]) => {
  setUp();
  expect(assertTimersFire).not.toThrow();
});
