/** Regression scenarios as files: `import { runScenario } from 'aisbf-check/lab/scenarios'`. */

export type { Scenario } from './scenario-file.js';
export { type LabAssertions, runScenario, type ScenarioOptions, ScenarioRunner } from './scenario-runner.js';
