import { defineConfig } from 'vitest/config';

export default defineConfig({
  resolve: { tsconfigPaths: true },
  test: {
    include: [
      'packages/aisbf-check/src/**/{settle,completeness,missing-results,permissions,budget,assessment-for}.test.ts',
      'packages/aisbf-check/src/{run/tested-again,run/repair/*,cli/replay/verify,cli/replay/replayed-case}.test.ts',
      'packages/nightly/src/**/{fixed,episodes,history,merged-findings}.test.ts',
    ],
    isolate: false,
    // A test that timed out on a busy machine would count as a killed mutant.
    testTimeout: 120_000,
  },
});
