import { configDefaults, defineConfig } from 'vitest/config';
import { CostReporter } from './tests/support/cost-reporter.js';
import { SlowFirst } from './tests/support/slow-first.js';

/** The folder of a test decides what it needs. tests/README.md describes each project. */
const FOLDERS = {
  quick: ['tests/smoke', 'tests/symptoms'],
  deploy: ['tests/integrations/deploy'],
  containers: ['tests/lab/containers'],
  released: ['tests/lab/released'],
  offline: ['tests/diagnosis/corpus', 'tests/diagnosis/simulated', 'tests/package/compatibility/records'],
  sweeps: ['tests/sweeps'],
};
const testsIn = (folders: readonly string[]): string[] => folders.map((folder) => `${folder}/**/*.test.ts`);

/** Splits a project. The files `NAME.nightly.test.ts` only repeat a path, so `.ci/run` leaves them out. They keep the project's settings. */
function withNightly<Project extends { name: string; include: string[]; exclude?: string[] }>(project: Project): Project[] {
  const { name, include, exclude = configDefaults.exclude } = project;
  const nightly = include.map((pattern) => pattern.replace('*.test.ts', '*.nightly.test.ts'));
  return [
    { ...project, exclude: [...exclude, ...nightly] },
    { ...project, name: `nightly-${name}`, include: nightly },
  ];
}

/** A lab uses no engine on another machine, so `auto` starts local processes whether Docker runs here or not. */
const WITHOUT_DOCKER = { DOCKER_HOST: 'ssh://nowhere.invalid' };

/** Beside other labs, released nodes exceed their latency limits. So they run last, and tests without a clock use the CPU time that they leave. */
const LAST = { maxWorkers: 2, sequence: { groupOrder: 1 } };
const LOW_PRIORITY = 'tests/support/low-priority.ts';
const IS_CI = process.env['CI'] === 'true';

/** A worker runs much code a few times. With V8's defaults, Node 20 spends a fifth of its CPU time on optimizing that code. */
const V8_FLAGS = process.versions.node.startsWith('20.') ? ['--interrupt-budget=1500000', '--min-semi-space-size=32'] : [];

const ALLURE: [string, Record<string, unknown>] = [
  'allure-vitest/reporter',
  { resultsDir: 'reports/allure-results/suites', reportMatchers: false },
];

/** `.ci/run` lists its phases before the tests here. */
const PHASES = process.env['AISBF_CHECK_PHASES'];

export default defineConfig({
  resolve: { tsconfigPaths: true },
  test: {
    reporters: [
      'default',
      'json',
      ...(process.env['AISBF_CHECK_ALLURE'] === '1' ? [ALLURE] : []),
      ...(PHASES === undefined ? [] : [new CostReporter(PHASES)]),
    ],
    outputFile: { json: 'reports/tests.json' },
    // Extra certificates cost each Node.js process 0.15 s at its start, and only npm needs them.
    env: { GITHUB_STEP_SUMMARY: '', NODE_EXTRA_CA_CERTS: '', AISBF_CHECK_NPM_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '' },
    globalSetup: ['scripts/generate.mjs', 'tests/support/run-folder.ts'],
    setupFiles: ['tests/support/measure-cpu.ts'],
    // Loading all modules again for each file would take a quarter of the time.
    isolate: false,
    execArgv: V8_FLAGS,
    experimental: { fsModuleCache: true },
    // Lab tests often wait, so 2 cores can serve 3 workers.
    maxWorkers: 3,
    sequence: { sequencer: SlowFirst },
    // These limits only end a test that hangs. A busy machine must not reach them.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 30_000 } },
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      reporter: ['text-summary', 'html'],
      reportsDirectory: 'reports/coverage',
      // The thresholds apply to the unit tests alone. Labs cover the rest, in other processes.
      thresholds: { statements: 50, branches: 48, functions: 52, lines: 49 },
    },
    projects: [
      // A plain `npm test` has no released nodes, and ends sooner if the unit tests run beside its labs.
      {
        name: 'unit',
        include: testsIn(['packages/*/src', 'tools']),
        setupFiles: ['tests/support/pure.mjs', ...(IS_CI ? [LOW_PRIORITY] : [])],
        ...(IS_CI && LAST),
      },
      { name: 'quick', include: testsIn(FOLDERS.quick) },
      ...withNightly({
        name: 'labs',
        include: testsIn(['tests', 'examples/lab']),
        exclude: testsIn(Object.values(FOLDERS).flat()),
        env: WITHOUT_DOCKER,
      }),
      { name: 'sweeps', include: testsIn(FOLDERS.sweeps), env: WITHOUT_DOCKER },
      { name: 'deploy', include: testsIn(FOLDERS.deploy) },
      ...withNightly({ name: 'containers', include: testsIn(FOLDERS.containers) }),
      ...withNightly({ name: 'released', include: testsIn(FOLDERS.released), env: { AISBF_CHECK_REAL: '1' }, ...LAST }),
      { name: 'offline', include: testsIn(FOLDERS.offline), setupFiles: [LOW_PRIORITY], ...LAST },
    ].map((test) => ({ extends: true, test })),
  },
});
