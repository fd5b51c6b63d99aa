import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readScenario, type Scenario, type ScenarioOptions, ScenarioRunner } from '../../../packages/lab/src/scenarios/index.js';
import { runUntilNotBusy, scenarioSeed } from '../../diagnosis/clusters/diagnose-lab.js';
import { drawSample } from '../../support/sample.js';
import { SEEN_BY_CLIENT } from './seen-by-client.js';

const FOLDER = join(import.meta.dirname, '../../../fixtures/scenarios');
const seed = scenarioSeed();

const files = readdirSync(FOLDER).filter((file) => file.endsWith('.yaml'));
const scenarios = (await Promise.all(files.map((file) => readScenario(join(FOLDER, file)))))
  // One of a scenario's faults is drawn: the fault catalogue tests them all.
  .map((scenario) => ({ ...scenario, fault: [...drawSample(scenario.fault, 1, seed)] }))
  // Scenarios with the same cluster share a lab if they follow each other.
  .toSorted((left, right) => JSON.stringify(left.cluster).localeCompare(JSON.stringify(right.cluster)));

/** Only fake nodes can be made to throw in every chat. A released node gets a proxy that rejects them. */
function forReleasedNodes(scenario: Scenario): Scenario {
  if (!scenario.fault.includes('node-errors:aisbf-2')) return scenario;
  return {
    ...scenario,
    fault: ['node-rejects-posts:aisbf-2'],
    fails: scenario.fails.map((failure) => ({ ...failure, because: '503' })),
    finding: scenario.finding.map((finding) => ({ ...finding, id: 'node-proxy-returns-errors' })),
  };
}

/** Registers a test for each of the playbook's symptoms. */
export function testSymptoms(options: Pick<ScenarioOptions, 'engine' | 'nodeKind'>): void {
  const runner = new ScenarioRunner({ ...options, runChecks: runUntilNotBusy });
  afterAll(() => runner.stop());

  const cases = options.nodeKind === 'real' ? scenarios.map(forReleasedNodes) : scenarios;
  it.each(cases.map((scenario) => [scenario.name, scenario.fault.join(), scenario] as const))(
    `%s: %s (${options.engine}, AISBF_CHECK_SEED=${seed})`,
    (_name, _fault, scenario) =>
      runner.run(scenario, async (lab, fault) => {
        expect(lab.engine).toBe(options.engine);
        await SEEN_BY_CLIENT[basename(scenario.path, '.yaml')]?.(lab, fault);
      }),
  );
}
