import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { labGlobalToken } from '../../../packages/lab/src/faults/helpers/lab-access.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { runAndReplay } from '../../support/live-and-replay.js';

const embeddings = (name: string, model: string) => ({ name, as: 'alice', request: 'POST /api/u/alice/embeddings', json: { model } });
const KEYLESS = embeddings('keyless', 'alpha/embed');
const LISTING = { name: 'listing', as: 'alice', request: 'GET /api/u/alice/rotations' };

/** Without a global token, a run with this file cannot read the providers' settings. */
const TEAM = {
  nodes: ['http://one.example.test', 'http://two.example.test'],
  identities: [{ username: 'alice', token: `\${AISBF_TOKEN_ALICE}` }],
  specs: [KEYLESS, LISTING],
};

let place: Workspace;
let lab: Lab;
beforeAll(async () => {
  place = await aWorkspace();
  await place.write('team.yaml', JSON.stringify(TEAM));
  lab = await startLab({ cluster: join(place.folder, 'team.yaml'), engine: 'native' });
});
afterAll(async () => {
  await lab?.stop();
  await place[Symbol.asyncDispose]();
});

/** Runs specs on the lab's nodes, through a file that does not say that they are a lab. */
async function run(keys: object) {
  const { nodes } = parse(lab.clusterFile);
  const identities = [...TEAM.identities, { id: 'ops', kind: 'global', token: `\${OPS}` }];
  const env = { ...lab.env, OPS: labGlobalToken(lab) };
  await place.write('real.yaml', JSON.stringify({ nodes, identities, allow: ['spends'], limits: { observeMs: 0 }, ...keys }));
  const { view, document } = await runAndReplay({ cluster: join(place.folder, 'real.yaml'), env, checks: [specs] });
  const ofSpecs = view.record.observations.filter(({ question }) => question.step !== undefined);
  return { exitCode: document.exitCode, findings: document.findings, sent: ofSpecs.length };
}

test('lab.diagnose() withholds no spec for the sake of a token or a user', async () => {
  const diagnosis = await lab.diagnose({ checks: ['specs'], observeMs: 0 });
  expect(diagnosis.specs?.map(({ status }) => status)).toEqual(['pass', 'pass']);
});

test.for([
  ['mayForwardToken', KEYLESS],
  ['mayFreezeConfig', LISTING],
] as const)('outside a lab, a spec has no result until it has %s', async ([key, spec]) => {
  const compareProviderSettings = false;
  expect(await run({ compareProviderSettings, specs: [spec] })).toEqual({ exitCode: 2, findings: [], sent: 0 });
  expect(await run({ compareProviderSettings, specs: [{ ...spec, [key]: true }] })).toEqual({ exitCode: 0, findings: [], sent: 2 });
});

test('embeddings are sent once the run has read that their provider needs no key', async () => {
  expect(await run({ specs: [KEYLESS] })).toEqual({ exitCode: 0, findings: [], sent: 2 });
});
