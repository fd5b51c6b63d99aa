import { testAfterRuns } from './after-a-run.suite.js';

await testAfterRuns('samples');
