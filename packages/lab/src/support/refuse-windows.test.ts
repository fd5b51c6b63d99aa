import { expect, test } from 'vitest';
import { refuseWindows } from './refuse-windows.js';

test('on Windows, WSL is the only advice', () => {
  const message = 'Failed to start the lab: it does not run on Windows. Please use WSL.';
  expect(() => refuseWindows('win32')).toThrow(expect.objectContaining({ message, exitCode: 70 }));
});

test.each(['linux', 'darwin'] as const)('%s is not refused', (platform) => {
  expect(() => refuseWindows(platform)).not.toThrow();
});
