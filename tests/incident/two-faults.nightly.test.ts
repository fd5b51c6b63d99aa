import { startLab } from 'aisbf-check/lab';
import { expect, test } from 'vitest';
import { readmeFile, SPEC } from './support/cluster-files.js';
import { checkout, INCIDENT_LIMIT } from './support/expect-good-end.js';
import { openProject } from './support/project.js';
import { clusterWithRealCooldowns, GATE, NIGHT, REPLAY } from './walk-through.js';

test('an incident with two faults ends well, one repair after the other', INCIDENT_LIMIT, async () => {
  await using lab = await startLab({ engine: 'native', nodeKind: 'fake', shape: clusterWithRealCooldowns() });
  await using project = await openProject(lab, checkout);
  async function run(line: string, exitCode: number) {
    const executed = await project.shell(line);
    expect(executed.exitCode, executed.output).toBe(exitCode);
    return { ...executed, alerts: executed.alerts.map(({ kind, fingerprint }) => `${kind} ${fingerprint.match(/aisbf-\d/g)}`).toSorted() };
  }
  const database = await lab.inject('node-on-sqlite', { on: 'aisbf-1' });
  const cache = await lab.inject('node-other-redis-db', { on: 'aisbf-3' });
  await project.write('specs/bot.yaml', [SPEC]);
  await project.write('aisbf-check.yaml', readmeFile(lab, { at: 'node' }, 0));

  await run(`${GATE} --record red.ndjson`, 1);
  expect((await run(NIGHT, 1)).alerts).toEqual(['new aisbf-1', 'new aisbf-3']);

  await database.revert();
  const { output } = await run(REPLAY, 1);
  expect(output).toMatch(/^FIXED +finding: .*aisbf-1/m);
  expect(output).toMatch(/^STILL FAILS +finding: .*aisbf-3/m);
  expect(output).not.toContain('NEW ERROR');
  expect((await run(NIGHT, 1)).alerts).toEqual(['resolved aisbf-1']);

  await cache.revert();
  await run(REPLAY, 0);
  expect(await run(NIGHT, 0)).toMatchObject({ alerts: ['resolved aisbf-3'], output: expect.stringMatching(/^RESOLVED .*aisbf-3/m) });
});
