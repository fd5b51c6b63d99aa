import '../clock.js';
import { inspect } from 'node:util';
import { runScenario } from './run-scenario.js';
import type { Job } from './simulator.js';

// The reply is the outcomes, or the text of an error.
process.on('message', async ({ scenario, gates }: Job) => process.send?.(await runScenario(scenario, gates).catch(inspect)));
