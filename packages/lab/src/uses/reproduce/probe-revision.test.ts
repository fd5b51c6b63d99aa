import { fileURLToPath } from 'node:url';
import { allChecks, assessOnItsDay } from 'aisbf-check';
import { expect, test } from 'vitest';
import { stored } from '../../../../aisbf-check/testing/stored/records.js';
import { labFrom } from './lab-file.js';
import { planReproduction } from './plan-reproduction.js';
import { withProbeRevision } from './probe-revision.js';

test.each([
  ['a wrong reply for the second chat through a route', '01f04a9c/written/equal-names', 9],
  ['a wrong reply for a direct chat with a member', 'c1c22d8e/written/second-model', 10],
  ['only a fault', 'e3c77d81/written/node-on-sqlite', undefined],
])('a written folder with %s gets the probes that meet it', async (_name, folder, revision) => {
  const { replay } = await labFrom(fileURLToPath(new URL(`../../../../../fixtures/released/${folder}`, import.meta.url)));
  expect(replay?.probeRevision).toBe(revision);
});

test('a model that a spec calls itself is no member, and a stated revision stays', () => {
  const kind = { method: 'POST', path: '/', token: true, model: 'north/big', contains: 'Hello' };
  const replay = { responses: [{ status: 200, isFromProvider: true as const }], requests: [{ kind, turns: [0] }] };
  expect(withProbeRevision(replay, [{ chat: { model: 'north/big' } }]).probeRevision).toBe(9);
  expect(withProbeRevision({ ...replay, probeRevision: 12 }).probeRevision).toBe(12);
});

test.each([
  [8, 10],
  [9, 9],
  [10, 10],
])('the replay of a record with the probes %d is for the probes %d', (probes, revision) => {
  const run = assessOnItsDay(stored('balancer-drops-authorization'), allChecks);
  const record = { ...run.view.record, started: { ...run.view.record.started, probes } };
  const { recorded, replayOf } = planReproduction({ ...run, view: { ...run.view, record } });
  expect(replayOf(recorded.findings, 'node').probeRevision).toBe(revision);
});
