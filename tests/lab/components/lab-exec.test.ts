import { expect, it } from 'vitest';
import { runCommand } from '../../../packages/lab/src/commands/lab-exec.js';

it('a command killed by a signal exits with 128 plus the signal number, as in a shell', async () => {
  expect(await runCommand([process.execPath, '-e', "process.kill(process.pid, 'SIGKILL')"], {})).toEqual({ exitCode: 137 });
});
