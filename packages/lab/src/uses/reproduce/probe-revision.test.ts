import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { packageInfo } from '../../../../aisbf-check/src/model/package-info.js';
import { labSpec } from '../../topology/lab-spec.js';
import { labFileSchema, labFrom, optionsOf } from './lab-file.js';
import { revisionForRecord, withProbeRevision } from './probe-revision.js';
import { labFileOf } from './write-reproduction.js';

test.each([
  ['a wrong reply for the second chat through a route', '01f04a9c/written/equal-names', 9],
  ['a wrong reply for a direct chat with a member', 'c1c22d8e/written/second-model', 10],
  ["a wrong reply for a user's direct chat with a member", 'c1c22d8e/written/member-for-user', 8],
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
  ['the spec that calls it', 'Hello', 9],
  ['a spec over a route', 'Say "bye"', 10],
])('a direct chat with a model that is also a member has the prompt of %s', (_name, contains, revision) => {
  const kind = { method: 'POST', path: '/', token: true, model: 'north/big', contains };
  const replay = { responses: [{ status: 200, isFromProvider: true as const }], requests: [{ kind, turns: [0] }] };
  const specs = [{ chat: { model: 'north/big', prompt: 'Hello' } }, { chat: { model: 'rotation/main', prompt: 'Say "bye" now' } }];
  expect(withProbeRevision(replay, specs).probeRevision).toBe(revision);
});

test('a record gets its own probes, unless they are older than those of version 0.1.4', () => {
  expect([undefined, 8, 9, 10, 11].map(revisionForRecord)).toEqual([10, 10, 9, 10, 11]);
});

test('a new lab.json names the version, and keeps its replay', () => {
  const kind = { method: 'POST', path: '/', token: true, model: 'rotation/main', stream: true as const };
  const replay = { responses: [{ status: 200 }], requests: [{ kind, turns: [0] }], probeRevision: 10 };
  const written = labFileOf({
    shape: { spec: labSpec({ nodes: 1 }), undeclared: [], upstreamHeader: true, madeUp: [] },
    trial: { faults: [], replays: true, outcome: 'replayed', likeness: { same: 1, of: 1, more: 0, share: 1 } },
    replay,
  });
  const read = labFileSchema.parse(JSON.parse(JSON.stringify(written)));
  expect(read.toolVersion).toBe(packageInfo().version);
  expect(optionsOf(read).replay).toEqual(replay);
});
