import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runCommand, runToolOrCommand } from '../../../packages/lab/src/commands/lab-exec.js';

const folder = await mkdtemp(join(tmpdir(), 'lab-exec-'));
afterAll(() => rm(folder, { recursive: true }));
await mkdir(join(folder, 'closed'), { mode: 0 });
// Root can read any folder, but gets the same EACCES for a folder that has the program's name.
for (const name of ['nightly', 'missing']) await mkdir(join(folder, name));
await writeFile(join(folder, 'gate'), '#!/bin/sh\n', { mode: 0o644 });
await writeFile(join(folder, 'watch'), '#!/bin/sh\nexit 8\n', { mode: 0o755 });

const PATH = [join(folder, 'closed'), folder].join(delimiter);
const run = (command: string) => runToolOrCommand([command], { PATH }, ['nightly', 'gate', 'watch'], ['/bin/sh', '-c', 'exit 7']);

test('a subcommand runs although the search of PATH is denied', async () => {
  expect(await run('nightly')).toEqual({ exitCode: 7 });
});

test('an installed program takes precedence over a subcommand', async () => {
  expect(await run('watch')).toEqual({ exitCode: 8 });
});

test('a missing program is reported as missing', async () => {
  await expect(run('missing')).rejects.toMatchObject({ exitCode: 127, message: expect.stringContaining('no such program') });
});

test.each([
  ['name', 'gate'],
  ['path', join(folder, 'gate')],
])('a program without its run bit is reported when called by its %s', async (_by, command) => {
  const message = expect.stringContaining(`${join(folder, 'gate')} is not executable`);
  await expect(run(command)).rejects.toMatchObject({ exitCode: 126, message });
});

test('a command killed by a signal exits with 128 plus the signal number, as in a shell', async () => {
  expect(await runCommand([process.execPath, '-e', "process.kill(process.pid, 'SIGKILL')"], {})).toEqual({ exitCode: 137 });
});
