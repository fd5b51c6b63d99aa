import { expect, test, vi } from 'vitest';
import { signalGroup } from './child.js';

/** Linux cannot be made to give the answer of macOS, so the system call is replaced. */
function signalWithError(code: string, platform: NodeJS.Platform): void {
  using _kill = vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error(`kill ${code}`), { code });
  });
  signalGroup(4711, 'SIGKILL', platform);
}

test.each([
  ['ESRCH', 'linux'],
  ['ESRCH', 'darwin'],
  ['EPERM', 'darwin'],
] as const)('%s on %s means that the group has exited', (code, platform) => {
  expect(() => signalWithError(code, platform)).not.toThrow();
});

test.each([
  ['EPERM', 'linux'],
  ['EINVAL', 'darwin'],
] as const)('%s on %s is thrown', (code, platform) => {
  expect(() => signalWithError(code, platform)).toThrow(`kill ${code}`);
});
