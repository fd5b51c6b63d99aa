import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, it } from 'vitest';
import { readScenario, ScenarioRunner } from '../../packages/lab/src/scenarios/index.js';
import { runUntilNotBusy, scenarioSeed } from '../diagnosis/clusters/diagnose-lab.js';
import { drawSample } from '../support/sample.js';
import { SEEN_BY_CLIENT } from './support/seen-by-client.js';

const FOLDER = join(import.meta.dirname, '../../fixtures/scenarios');
const seed = scenarioSeed();

const files = readdirSync(FOLDER).filter((file) => file.endsWith('.yaml'));
const scenarios = (await Promise.all(files.map((file) => readScenario(join(FOLDER, file)))))
  // One of a scenario's faults is drawn: the fault catalogue tests them all.
  .map((scenario) => ({ ...scenario, fault: [...drawSample(scenario.fault, 1, seed)] }))
  // Scenarios with the same cluster share a lab if they follow each other.
  .toSorted((left, right) => JSON.stringify(left.cluster).localeCompare(JSON.stringify(right.cluster)));

/** The labs run in containers if a Docker engine is available. */
const runner = new ScenarioRunner({ engine: 'auto', runChecks: runUntilNotBusy });
afterAll(() => runner.stop());

it.each(scenarios.map((scenario) => [scenario.name, scenario.fault.join(), scenario] as const))(
  `%s: %s (AISBF_CHECK_SEED=${seed})`,
  (_name, _fault, scenario) => runner.run(scenario, SEEN_BY_CLIENT[basename(scenario.path, '.yaml')]),
);
