// `npm test [-- --all] [--with PROJECT,...] [FILTER...]`: sets up by itself, runs the quick tests (or all, or those that match a filter), and
// ends with the counts from the runner's own JSON.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { NOT_RUN } from './failures-reporter.mjs';
import { chooseProjects } from './projects.mjs';
import { main, setup } from './setup.mjs';
import { durations, slowest } from './slowest.mjs';
import { counts, skippedNames } from './test-counts.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const report = (name) => join(root, 'reports', name);
const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
const allure = process.env.AISBF_CHECK_ALLURE === '1';
const say = (line) => process.stdout.write(`${line}\n`);

/** @returns Vitest's exit code, its results, and what failed in words; a run that wrote no results is a failure. */
function runTests(projects, filters, notDrawn) {
  const [json, failures] = [report('tests.json'), report('tests.failures.json')];
  for (const file of [json, failures]) rmSync(file, { force: true });
  // With Allure vitest.config.ts names the reporters, for they have options.
  const reporters = allure ? [] : ['--reporter=default', '--reporter=json', `--reporter=${join(root, 'scripts', 'failures-reporter.mjs')}`];
  const words = ['run', ...reporters, `--outputFile.json=${json}`, ...projects.map((name) => `--project=${name}`), ...filters];
  const env = { ...process.env, AISBF_CHECK_FAILURES: failures, AISBF_CHECK_NOT_DRAWN: notDrawn.join() };
  const { status } = spawnSync(process.execPath, [vitest, ...words], { cwd: root, stdio: 'inherit', env });
  const failed = existsSync(failures) ? JSON.parse(readFileSync(failures, 'utf8')) : [];
  if (existsSync(json))
    return { status: status ?? 1, counts: counts(json), failed, skipped: skippedNames(json), took: durations(json, root) };
  say('Failed to run the tests: Vitest wrote no results, see above.');
  return { status: 1, counts: { passed: 0, failed: 1, skipped: 0 }, failed, skipped: [], took: { files: [], tests: [] } };
}

async function heavyFilesNotDrawn() {
  const { loadSource } = await import('./load-source.mjs');
  const heavyFiles = await loadSource('tests/support/heavy-files.ts');
  return heavyFiles.heavyFilesNotDrawn(Number(process.env.AISBF_CHECK_SEED));
}

await main(async () => {
  const { values, positionals } = parseArgs({
    options: { all: { type: 'boolean', default: false }, with: { type: 'string', multiple: true, default: [] } },
    allowPositionals: true,
  });
  const isQuick = !values.all && positionals.length === 0;
  process.env.AISBF_CHECK_QUICK = isQuick ? '1' : '';
  // Heavy suites draw a sample by it; the same seed draws the same.
  process.env.AISBF_CHECK_SEED ??= String(randomInt(2 ** 31));
  const seed = `seed ${process.env.AISBF_CHECK_SEED}`;
  say(`${seed}: AISBF_CHECK_SEED repeats what is drawn`);
  setup();
  const named = values.with.flatMap((names) => names.split(','));
  const isCi = !['', 'false', '0'].includes(process.env.CI ?? '');
  const projects = await chooseProjects({ named, all: values.all, isCi });
  // The quick run has no heavy file, unless a project is named.
  const isSampled = positionals.length === 0 && (values.all || named.length > 0);
  const notDrawn = isSampled ? await heavyFilesNotDrawn() : [];
  // Results of an earlier run would count as retries.
  if (allure) rmSync(report('allure-results/suites'), { recursive: true, force: true });
  const ran = runTests(
    projects.flatMap(({ name, run }) => (run ? [name] : [])),
    positionals,
    notDrawn,
  );
  // Before what failed: a log is read from its end.
  for (const line of slowest([ran.took])) say(line);
  const missing = projects.filter(({ run }) => !run);
  for (const { name, why, fault } of missing) say(`${fault ? 'asked for and not run' : 'not run'}: ${name}: ${why}`);
  if (isQuick) say('not run: most of the project labs: npm test -- --all runs it, and every project except pairs');
  if (notDrawn.length > 0) say(`not drawn: ${notDrawn.length} heavy files, which AISBF_CHECK_SAMPLE=all runs: ${notDrawn.join(', ')}`);
  for (const line of ran.failed) say(line);
  for (const name of ran.skipped) say(`skipped: ${name}`);
  say(seed);
  const faults = missing.filter(({ fault }) => fault).length + ran.failed.filter((line) => line.endsWith(NOT_RUN)).length;
  say(`${ran.counts.passed} passed, ${ran.counts.failed + faults} failed, ${ran.counts.skipped} skipped`);
  return faults > 0 ? 1 : ran.status;
});
