import { configDefaults, defineConfig, type TestUserConfig } from 'vitest/config';
import { isQuickRun, QUICK_FILES } from './tests/support/quick-files.js';
import { drawSample } from './tests/support/sample.js';
import { SlowFirst } from './tests/support/slow-first.js';

// allure-vitest changes how tests are run (a runner and a set-up file of its own), so it is asked for.
const allure: TestUserConfig =
  process.env['AISBF_CHECK_ALLURE'] === '1'
    ? {
        reporters: [
          'default',
          'json',
          './scripts/failures-reporter.mjs',
          ['allure-vitest/reporter', { resultsDir: 'reports/allure-results/suites', reportMatchers: false }],
        ],
      }
    : {};

/** Unit tests are beside the code that they test. */
const UNIT = ['packages/*/src/**/*.test.ts', 'tools/**/*.test.ts'];

/** Folders of `tests` that need more than MariaDB and Redis; everything else is in `labs`. */
const CONTAINERS = 'tests/lab/containers/**/*.test.ts';
const RELEASED = 'tests/lab/released/**/*.test.ts';
const RELEASED_CONTAINERS = 'tests/lab/released/in-containers.test.ts';
const PAIRS = 'tests/diagnosis/pairs/**/*.test.ts';
/** Helm, kubernetes-validate and Prometheus: `npm run setup -- --deploy`. */
const DEPLOY = 'tests/integrations/deploy/**/*.test.ts';
/** Each fault of the lab's catalogue: a sample, except in the nightly run. */
const FAULTS = 'tests/diagnosis/faults/**/*.test.ts';

/** `npm test -- --all` names the heavy files that it did not draw. */
const NOT_DRAWN = process.env['AISBF_CHECK_NOT_DRAWN']?.split(',').filter(Boolean) ?? [];

/** Fake nodes run all of these. A release does not change, so a run that draws takes one of them on released nodes. */
const CONTRACTS = ['contract', 'outages', 'provider-types'].map((name) => `tests/contract/${name}.test.ts`);
const RELEASED_CONTRACTS = NOT_DRAWN.length === 0 ? CONTRACTS : drawSample(CONTRACTS, 1, Number(process.env['AISBF_CHECK_SEED']));

export default defineConfig({
  resolve: { tsconfigPaths: true },
  test: {
    ...allure,
    // Every Node process reads these authorities at its start: 0.15 s of processor time, in a thousand processes. Only npm needs them.
    env: { GITHUB_STEP_SUMMARY: '', NODE_EXTRA_CA_CERTS: '', AISBF_CHECK_NPM_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '' },
    exclude: [...configDefaults.exclude, ...NOT_DRAWN],
    outputFile: { json: 'reports/tests.json' },
    globalSetup: ['scripts/generate.mjs', 'tests/support/run-folder.ts'],
    pool: 'forks',
    // What was compiled for one run is there for the next: a quarter of the unit tests' time. It is kept in node_modules.
    experimental: { fsModuleCache: true },
    // One more than the two cores of a usual machine: much of a lab test is waiting for what does not answer.
    maxWorkers: 3,
    sequence: { sequencer: SlowFirst },
    // For what hangs alone: two diagnoses of a lab take ten seconds, and minutes on a slow machine where seven processes want each core.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // Vitest gives up after a second, which a machine busy with labs may let pass.
    expect: { poll: { timeout: 30_000 } },
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      reporter: ['text-summary', 'html'],
      reportsDirectory: 'reports/coverage',
      // Of the pure tests alone: labs cover the rest, in processes of their own.
      thresholds: { statements: 50, branches: 48, functions: 52, lines: 49 },
    },
    projects: [
      // Pure tests leave nothing behind in modules, and loading those anew for each file takes longer than the tests.
      // They never wait, so that a third worker would only load everything once more. Another number of workers needs
      // a group of its own, so that all other groups come after it.
      {
        extends: true,
        test: {
          name: 'unit',
          include: UNIT,
          setupFiles: ['tests/support/pure.mjs'],
          isolate: false,
          maxWorkers: 2,
        },
      },
      // Labs are processes of their own, so nothing of one file is left to the next. Loading all modules anew for each took a quarter of the time.
      {
        extends: true,
        test: {
          name: 'labs',
          include: isQuickRun()
            ? QUICK_FILES.map((path) => (path.endsWith('/') ? `${path}**/*.test.ts` : path))
            : ['tests/**/*.test.ts', 'examples/lab/**/*.test.ts'],
          exclude: [CONTAINERS, RELEASED, RELEASED_CONTAINERS, PAIRS, FAULTS, DEPLOY],
          isolate: false,
          sequence: { groupOrder: 1 },
        },
      },
      { extends: true, test: { name: 'faults', include: [FAULTS], isolate: false, sequence: { groupOrder: 1 } } },
      { extends: true, test: { name: 'deploy', include: [DEPLOY], isolate: false, sequence: { groupOrder: 1 } } },
      { extends: true, test: { name: 'containers', include: [CONTAINERS], isolate: false, sequence: { groupOrder: 1 } } },
      // Released nodes are slow enough beside other suites to be blamed for it: they have the machine for themselves.
      {
        extends: true,
        test: {
          name: 'released',
          include: [RELEASED, ...RELEASED_CONTRACTS, 'tests/contract/verify.test.ts'],
          exclude: [RELEASED_CONTAINERS],
          env: { AISBF_CHECK_REAL: '1', AISBF_CHECK_KIND: process.env['AISBF_CHECK_KIND'] ?? 'real' },
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: { name: 'released-containers', include: [RELEASED_CONTAINERS], maxWorkers: 1, sequence: { groupOrder: 3 } },
      },
      { extends: true, test: { name: 'pairs', include: [PAIRS], sequence: { groupOrder: 4 } } },
    ],
  },
});
