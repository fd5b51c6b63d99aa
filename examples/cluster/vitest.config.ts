import { aisbfCheck } from 'aisbf-check/vitest';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  // The built-in checks run beside the specs, so that a finding can name the cause of a failure.
  plugins: [aisbfCheck({ allow: ['spends'], checks: 'all' })],
  test: process.env.ALLURE === '1' ? { reporters: ['default', ['allure-vitest/reporter', { resultsDir: 'allure-results' }]] } : {},
});
