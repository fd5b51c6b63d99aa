import '../clock.js';
import { inspect } from 'node:util';
import { runScenario } from './run-scenario.js';
import type { Scenario } from './scenario.js';

// The reply is the outcome, or the text of an error.
process.on('message', async (scenario: Scenario) => process.send?.(await runScenario(scenario).catch(inspect)));
