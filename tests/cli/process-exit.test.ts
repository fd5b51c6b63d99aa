import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const tool = fileURLToPath(new URL('../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));
const running = pathToFileURL(join(import.meta.dirname, 'left-running.mjs')).href;
const options = { reject: false, timeout: 30_000, env: { NO_COLOR: '1' } };

test.each([
  ['explain', 'node-health'],
  ['explain', 'no-such-page'],
])('%s %s exits with its complete output although a handle is still open', async (...words) => {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [tool, ...words], options);
  const kept = await execa(process.execPath, ['--import', running, tool, ...words], options);
  expect(kept).toMatchObject({ exitCode, stdout, stderr, timedOut: false });
  expect(stdout + stderr).not.toBe('');
});

test('exits 0 when stdout is closed early', async () => {
  const { exitCode, stderr } = await execa(
    'bash',
    ['-c', `"${process.execPath}" "${tool}" explain node-health | head -n 1 >/dev/null; exit "\${PIPESTATUS[0]}"`],
    options,
  );
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
});
