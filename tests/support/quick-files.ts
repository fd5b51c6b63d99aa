/** The files and folders that `npm test` runs after the unit tests. Together with those they must take about 5 minutes on 2 slow cores. */
export const QUICK_FILES: readonly string[] = [
  'tests/symptoms/symptoms.test.ts',
  'tests/diagnosis/corpus/corpus.test.ts',
  'tests/contract/contract.test.ts',
  'tests/contract/release-files.test.ts',
  'tests/probe/specs/',
  'tests/integrations/vitest/main-process.test.ts',
  'tests/integrations/vitest/plugin.test.ts',
  'tests/integrations/vitest/runner.test.ts',
  'tests/integrations/vitest/set-up.test.ts',
  'tests/integrations/vitest/spec-run.test.ts',
  'tests/integrations/vitest/suite.test.ts',
  'tests/integrations/vitest/test-files.test.ts',
  'tests/integrations/vitest/versions.test.ts',
  'tests/integrations/vitest/worker.test.ts',
  'tests/cli/smoke.test.ts',
  'tests/lab/smoke.test.ts',
];

/** Returns true in `npm test` without `--all` or a path. The corpus, the diagnosis scenarios and the contract suite then run a fixed part of their cases. */
export const isQuickRun = (): boolean => process.env['AISBF_CHECK_QUICK'] === '1';
