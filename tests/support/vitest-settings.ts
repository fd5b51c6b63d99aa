import type { ViteUserConfig } from 'vitest/config';
import { CostReporter } from './cost-reporter.js';
import { countTests } from './count-tests.js';
import { SlowFirst } from './slow-first.js';

const ALLURE: [string, Record<string, unknown>] = [
  'allure-vitest/reporter',
  { resultsDir: 'reports/allure-results/suites', reportMatchers: false },
];

/** `.ci/run` lists its phases before the tests here. */
const PHASES = process.env['AISBF_CHECK_PHASES'];

/** `npm test` reads its counts from this file. */
const COUNTS_FILE = process.env['AISBF_CHECK_COUNTS'];

/** The reporters, limits and tuning that all projects share. */
export const sharedSettings: ViteUserConfig = {
  plugins: COUNTS_FILE ? [countTests(COUNTS_FILE)] : [],
  resolve: { tsconfigPaths: true },
  test: {
    reporters: [
      'default',
      'json',
      ...(process.env['AISBF_CHECK_ALLURE'] === '1' ? [ALLURE] : []),
      ...(PHASES === undefined ? [] : [new CostReporter(PHASES)]),
    ],
    outputFile: { json: 'reports/tests.json' },
    env: {
      // A run that a test starts must not write to the files of this run.
      GITHUB_STEP_SUMMARY: '',
      AISBF_CHECK_COUNTS: '',
      // Extra certificates cost each Node.js process 0.15 s at its start, and only npm needs them.
      NODE_EXTRA_CA_CERTS: '',
      AISBF_CHECK_NPM_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '',
    },
    globalSetup: ['scripts/generate.mjs', 'tests/support/run-folder.ts'],
    setupFiles: ['tests/support/measure-cpu.ts'],
    // Loading all modules again for each file would take a quarter of the time.
    isolate: false,
    fsModuleCache: true,
    // Lab tests often wait, so 2 cores can serve 3 workers.
    maxWorkers: 3,
    sequence: { sequencer: SlowFirst },
    // These limits only end a test that hangs. The slowest install must not reach them on a busy machine, and no test sets its own.
    testTimeout: 1_800_000,
    hookTimeout: 1_800_000,
    expect: { poll: { timeout: 30_000 } },
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      reporter: ['text-summary', 'html'],
      reportsDirectory: 'reports/coverage',
      // The thresholds apply to the unit tests alone. Labs cover the rest, in other processes.
      thresholds: { statements: 50, branches: 48, functions: 52, lines: 49 },
    },
  },
};
