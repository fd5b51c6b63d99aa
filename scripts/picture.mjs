// `npm run update -- picture`: the picture of a report in docs/nightly.md, from the ninth of the fourteen nights in tests/diagnosis/faults/nights.test.ts.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-picture-'));
const page = join(folder, 'night-9.html');
const picture = join(root, 'docs', 'images', 'report.png');

function run(command, args, env = {}, stderr = 2) {
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: ['ignore', 2, stderr], env: { ...process.env, ...env } });
  if (status !== 0)
    throw new Error(`Failed to run ${command}: ${error?.message ?? `it ended with ${status}, see above`}. Please install it.`);
}

try {
  mkdirSync(join(root, 'docs', 'images'), { recursive: true });
  run(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', '--project', 'faults', 'tests/diagnosis/faults/nights'], {
    AISBF_CHECK_KEEP_NIGHTS: folder,
  });
  const options = ['--headless', '--no-sandbox', '--disable-gpu', '--disable-background-networking', '--no-first-run', '--hide-scrollbars'];
  const files = [`--user-data-dir=${join(folder, 'browser')}`, `--screenshot=${picture}`, `file://${page}`];
  // On a machine without a desktop it complains at length.
  run('chromium', [...options, '--window-size=1160,1300', ...files], {}, 'ignore');
} finally {
  rmSync(folder, { recursive: true, force: true });
}
