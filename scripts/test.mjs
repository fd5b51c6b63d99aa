// `npm test [-- OPTIONS OF VITEST]`: sets up, starts Vitest, and ends with the counts from its JSON.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installStores, installTestTools, main, setup } from './setup.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const results = join(root, 'reports', 'tests.json');
const DEFAULT_PROJECTS = ['--project=unit', '--project=quick'];

/** A file counts as one failure if it failed outside its tests, or if Vitest collected no test from it. */
function counts() {
  if (!existsSync(results)) return { passed: 0, failed: 1, skipped: 0 };
  const { testResults, numPassedTests, numFailedTests, numPendingTests, numTodoTests } = JSON.parse(readFileSync(results, 'utf8'));
  const broken = testResults.filter(
    ({ status, assertionResults: tests }) => tests.length === 0 || (status === 'failed' && tests.every((test) => test.status !== 'failed')),
  );
  return { passed: numPassedTests, failed: numFailedTests + broken.length, skipped: numPendingTests + numTodoTests };
}

await main(async () => {
  const args = process.argv.length > 2 ? process.argv.slice(2) : DEFAULT_PROJECTS;
  const projects = args.filter((arg) => arg.startsWith('--project'));
  setup();
  await installStores();
  if (projects.length === 0 || projects.some((project) => !DEFAULT_PROJECTS.includes(project))) installTestTools();
  // Allure would count the results of an earlier run as retries.
  for (const path of [results, join(root, 'reports/allure-results/suites')]) rmSync(path, { recursive: true, force: true });
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const { status } = spawnSync(process.execPath, [vitest, 'run', ...args], { cwd: root, stdio: 'inherit' });
  const { passed, failed, skipped } = counts();
  process.stdout.write(`${passed} passed, ${failed} failed, ${skipped} skipped\n`);
  return failed > 0 ? 1 : (status ?? 1);
});
