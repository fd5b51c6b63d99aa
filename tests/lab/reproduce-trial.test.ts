import { allChecks } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { runChecksOnLab } from '../../packages/lab/src/api/diagnose/diagnose-lab.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { faultName, possibleFaults } from '../../packages/lab/src/uses/reproduce/candidates.js';
import { metCooldown } from '../../packages/lab/src/uses/reproduce/cooldowns.js';
import { recordedResults } from '../../packages/lab/src/uses/reproduce/recorded-findings.js';
import { runTrial } from '../../packages/lab/src/uses/reproduce/trial.js';

const checks = allChecks.filter(({ id }) => id === 'route-matrix');

test('a trial that meets a cooldown keeps its result, although its other fault makes Redis refuse writes', async () => {
  await using lab = await startLab({ nodes: 2, engine: 'native' });
  const placed = (name: string) => possibleFaults(lab.spec, lab).filter((one) => faultName(one) === name);
  await lab.inject('node-errors', { on: 'aisbf-2' });
  const recorded = recordedResults(await runChecksOnLab(lab, { checks, observeMs: 0 }), []);
  await lab.reset();

  const faults = ['node-disabled-provider:aisbf-1/alpha', 'redis-read-only'];
  const { trial, view } = await runTrial(lab, { faults: faults.flatMap(placed) }, recorded);
  expect(trial.failed).toBeUndefined();
  expect(trial).toMatchObject({ faults, outcome: 'not-reproduced' });
  expect(view?.record.observations.some(metCooldown)).toBe(true);

  const next = await runTrial(lab, { faults: placed('node-errors:aisbf-2') }, recorded);
  expect(next.trial.outcome).toBe('reproduced');
});
