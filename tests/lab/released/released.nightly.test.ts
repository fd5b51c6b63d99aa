// These suites repeat on released nodes what `.ci/run` shows on fake ones. As in released.test.ts, they run one after the other.
import { describe } from 'vitest';

const SUITES = {
  'after-a-run': () => import('./after-a-run.suite.js'),
  faults: () => import('./faults.suite.js'),
  'member-limits': () => import('./member-limits.suite.js'),
  incident: () => import('./incident.suite.js'),
  reset: () => import('./reset.suite.js'),
  upgrade: () => import('./upgrade.suite.js'),
};

for (const [name, load] of Object.entries(SUITES)) describe(name, async () => void (await load()));
