// The suites run from one file, and so in one worker and one after the other: side by side, released nodes exceed their latency limits.
import { describe } from 'vitest';

const SUITES = {
  'the four symptoms': () => import('../../symptoms/symptoms.test.js'),
  // The nightly run has the other contract suites, on every release.
  contract: () => import('../../contract/verify.test.js'),
  agent: () => import('./agent.suite.js'),
  'config-markers': () => import('./config-markers.suite.js'),
  'in-containers': () => import('./in-containers.suite.js'),
  'own-python': () => import('./own-python.suite.js'),
  readme: () => import('./readme.suite.js'),
  'reproduce-guide': () => import('./reproduce-guide.suite.js'),
  start: () => import('./start.suite.js'),
};

for (const [name, load] of Object.entries(SUITES)) describe(name, async () => void (await load()));
