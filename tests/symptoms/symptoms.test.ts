// One test for each row of README's table of symptoms. A file in fixtures/scenarios holds its specs, its fault and the expected results.
import { startLab } from 'aisbf-check/lab';
import { expect, test } from 'vitest';
import { askStagingThenProduction, callTwoEndpoints, sendSixChats, tryNewTokenOnEachNode } from './support/application.js';
import { engine, injectFault, loadScenario, runGate, runSpecs } from './support/scenario.js';

/** These routes of the lab are enough: a provider, a rotation, and a user's own provider. */
const ROUTES = ['direct-alpha', 'support-private', 'alice-own'];

const SYMPTOMS = [
  {
    file: 'every-other-request-fails.yaml',
    application: sendSixChats,
    broken: ['ok', 'error', 'ok', 'error', 'ok', 'error'],
    repaired: ['ok', 'ok', 'ok', 'ok', 'ok', 'ok'],
  },
  {
    file: 'dashboard-change-not-visible.yaml',
    application: tryNewTokenOnEachNode,
    broken: { 'aisbf-1': 200, 'aisbf-2': 403, 'aisbf-3': 200 },
    repaired: { 'aisbf-1': 200, 'aisbf-2': 200, 'aisbf-3': 200 },
  },
  {
    file: 'cache-across-environments.yaml',
    application: askStagingThenProduction,
    broken: { staging: 'hello from staging', production: 'hello from staging' },
    repaired: { staging: 'hello from staging', production: 'hello from alpha' },
  },
  {
    file: 'token-works-here-not-there.yaml',
    application: callTwoEndpoints,
    broken: { models: 200, chat: 403 },
    repaired: { models: 200, chat: 200 },
  },
];

for (const { file, application, broken, repaired } of SYMPTOMS) {
  const scenario = await loadScenario(file);

  test(`${scenario.name} (${scenario.faultName}, ${engine})`, async () => {
    // Start the cluster. With Docker, Testcontainers runs MySQL, Redis, nginx and each node in a container.
    await using lab = await startLab({ engine, nodes: scenario.nodes, routes: ROUTES, nodeKind: scenario.nodeKind });

    // Break it, and see the symptom as an application does.
    const fault = await injectFault(lab, scenario.faultName);
    expect(await application(lab)).toEqual(broken);

    // The gate is red: the right specs fail on the right nodes, and the finding names the cause.
    const red = await runGate(lab, scenario);
    expect(red.failedSpecs).toEqual(scenario.failedSpecs);
    expect(red.findings).toMatchObject(scenario.finding);
    expect(red.exitCode).toBe(1);

    // Repair it. The symptom is gone, and the specs are green.
    await fault.revert();
    expect(await application(lab)).toEqual(repaired);
    expect(await runSpecs(lab, scenario)).toEqual({ exitCode: 0, failedSpecs: [], findings: [] });
  });
}
