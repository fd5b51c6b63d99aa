import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { listenForSignals } from './signals.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.runAllTimers();
  vi.useRealTimers();
});

/** Listens, and calls the listener directly: a real signal would also reach Vitest. */
function listen() {
  const handlers = { onFirst: vi.fn(), onForce: vi.fn() };
  const listening = listenForSignals(handlers);
  const listener = process.listeners('SIGINT').at(-1);
  const send = (signal: NodeJS.Signals): void => listener && Reflect.apply(listener, process, [signal]);
  const isListening = (): boolean => process.listeners('SIGINT').some((other) => other === listener);
  return { ...handlers, send, isListening, [Symbol.dispose]: () => listening[Symbol.dispose]() };
}

test('a signal that arrives twice at once counts as one, and a later one forces the exit', () => {
  using signals = listen();
  signals.send('SIGINT');
  signals.send('SIGINT');
  expect(signals.onFirst.mock.calls).toEqual([['SIGINT']]);
  expect(signals.onForce).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1000);
  signals.send('SIGINT');
  expect(signals.onForce).toHaveBeenCalledOnce();
});

test('SIGHUP never forces the exit', () => {
  using signals = listen();
  signals.send('SIGINT');
  vi.advanceTimersByTime(1000);
  signals.send('SIGHUP');
  expect(signals.onForce).not.toHaveBeenCalled();
});

test('SIGQUIT forces the exit at once', () => {
  using signals = listen();
  signals.send('SIGQUIT');
  expect(signals.onForce).toHaveBeenCalledOnce();
});

test('a duplicate is still caught after a quick cleanup, and then the listener is removed', () => {
  const signals = listen();
  signals.send('SIGINT');
  signals[Symbol.dispose]();
  expect(signals.isListening()).toBe(true);
  vi.advanceTimersByTime(1000);
  expect(signals.isListening()).toBe(false);
});
