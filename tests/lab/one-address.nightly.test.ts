import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const NAMESPACE = process.getuid?.() === 0 ? ['--net'] : ['--net', '--map-root-user'];
const ONE_ADDRESS = 'ip link set lo up && ip addr del 127.0.0.1/8 dev lo && ip addr add 127.0.0.1/32 dev lo && exec "$@"';

const withOneAddress = (...command: readonly string[]) =>
  execa('unshare', [...NAMESPACE, 'sh', '-c', ONE_ADDRESS, 'sh', ...command], {
    cwd: root,
    env: { AISBF_CHECK_SYMPTOMS_ENGINE: 'native', AISBF_CHECK_ALLURE: '', NO_COLOR: '1' },
    reject: false,
    all: true,
  });

const canRun = process.env['CI'] === 'true' || !(await withOneAddress('true')).failed;

// MySQL and Redis tell the nodes apart by their addresses, so only these two symptoms depend on them.
test.runIf(canRun)('the symptoms of the stores are found where loopback has only one address, as on macOS', async () => {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--project', 'quick', '--reporter', 'verbose'];
  const { exitCode, all } = await withOneAddress(process.execPath, ...vitest, 'tests/symptoms/symptoms.test.ts', '-t', 'dashboard|cache');
  expect(all).toContain('Tests  2 passed');
  expect(exitCode).toBe(0);
});
