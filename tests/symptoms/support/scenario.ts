import assert from 'node:assert';
import { join } from 'node:path';
import type { RunChecksResult } from 'aisbf-check';
import type { Lab } from 'aisbf-check/lab';
import { sortBy } from 'es-toolkit';
import { expect } from 'vitest';
import { dockerEngine } from '../../../packages/lab/src/engines/docker/docker-engine.js';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import { specResultsOf, toScenarioFinding } from '../../../packages/lab/src/uses/scenarios/differences.js';
import { readScenario, type Scenario } from '../../../packages/lab/src/uses/scenarios/scenario-file.js';
import { prepareRun } from '../../../packages/lab/src/uses/scenarios/scenario-lab.js';
import { runUntilNotBusy } from '../../diagnosis/clusters/diagnose-lab.js';

/** The Vitest project `released` runs the symptoms again, on released nodes. */
const nodeKind = process.env['AISBF_CHECK_REAL'] === '1' ? 'real' : 'fake';
const mayUseDocker = nodeKind === 'fake' && process.env['AISBF_CHECK_SYMPTOMS_ENGINE'] !== 'native';

/** CI fails without Docker, so there the symptoms always run in containers. */
export const engine = mayUseDocker && (await dockerEngine.available()) === true ? 'docker' : 'native';

/** Only fake nodes can be made to throw in every chat. A released node gets a proxy that rejects them. */
function forNodeKind(scenario: Scenario): Scenario {
  if (nodeKind === 'fake' || !scenario.fault.includes('node-errors:aisbf-2')) return scenario;
  return {
    ...scenario,
    fault: ['node-rejects-posts:aisbf-2'],
    fails: scenario.fails.map((failure) => ({ ...failure, because: '503' })),
    finding: scenario.finding.map((finding) => ({ ...finding, id: 'node-proxy-returns-errors' })),
  };
}

export async function loadScenario(file: string) {
  const scenario = forNodeKind(await readScenario(join(import.meta.dirname, '../../../fixtures/scenarios', file)));
  // The scenario's other faults are in the catalogue, which `tools/score` runs.
  const [faultName] = scenario.fault;
  assert(faultName !== undefined && typeof scenario.cluster === 'object');
  const failedSpecs = scenario.fails.flatMap(({ spec, on, because }) =>
    on.map((node) => ({ spec, on: node, status: 'fail', reason: expect.stringContaining(because) })),
  );
  return {
    ...scenario,
    finding: sortBy(scenario.finding, ['id']),
    nodes: scenario.cluster.nodes,
    nodeKind,
    faultName,
    failedSpecs,
  } as const;
}

/** Injects a fault that is given as `ID:TARGET`. */
export function injectFault(lab: Lab, name: string) {
  const { fault, target } = findFault(name, lab.spec);
  return lab.inject(fault, target ? { on: target } : {});
}

const summarize = ({ view, document }: RunChecksResult) => ({
  exitCode: document.exitCode,
  failedSpecs: specResultsOf(view.cases).filter(({ status }) => status !== 'pass'),
  findings: sortBy(document.findings.map(toScenarioFinding), ['id']),
});

/** Runs the scenario's specs and every built-in check. */
export async function runGate(lab: Lab, scenario: Scenario) {
  return summarize(await runUntilNotBusy({ ...(await prepareRun(lab, scenario)), env: lab.env }));
}

export async function runSpecs(lab: Lab, scenario: Scenario) {
  const { cluster, checks } = await prepareRun(lab, scenario);
  return summarize(await runUntilNotBusy({ cluster, checks: checks.filter(({ id }) => id === 'specs'), env: lab.env }));
}
