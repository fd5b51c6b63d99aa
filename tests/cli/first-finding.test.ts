import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace, inChildProcess, type Workspace } from './command-line.js';

const TITLE = 'aisbf-3 does not use the shared database';
const FEW = ['--check', 'identities,shared-database'];

let lab: Lab;
let place: Workspace;
const run = (...words: readonly string[]) => place.runWith(lab.env, ...words);

beforeAll(async () => {
  [lab, place] = await Promise.all([
    startLab({ nodes: 3, engine: 'native', faults: ['node-on-sqlite:aisbf-3'] }),
    aWorkspace(inChildProcess),
  ]);
  await place.write('aisbf-check.yaml', lab.clusterFile);
});
afterAll(async () => {
  await lab?.stop();
  await place?.[Symbol.asyncDispose]();
});

// How early a run ends depends on the machine, so tests/sweeps/diagnosis/first-finding.test.ts measures that on records.
test('--first ends the run at a finding, and its record gives the same findings', async () => {
  const { exitCode, stdout } = await run('diagnose', '--first', '--json', '--record', 'first.ndjson');
  const document = JSON.parse(stdout);
  expect(exitCode).toBe(1);
  expect(document).toMatchObject({ findings: [{ title: TITLE, next: expect.stringMatching(/\S/) }] });
  expect((await place.runInThisProcess('judge', 'first.ndjson')).stdout).toContain('ended at the first finding');
  expect(JSON.parse((await place.runInThisProcess('judge', 'first.ndjson', '--json')).stdout).findings).toEqual(document.findings);
});

test('a pipe gets an early finding once and the run continues; a finding in the baseline does not end the run', async () => {
  const whole = await run('diagnose', ...FEW, '--record', 'whole.ndjson');
  expect(whole.stderr.match(/^so far: .*?(?= \(\d+ of |$)/gm)).toEqual([`so far: ${TITLE}`]);
  expect(whole.stdout).not.toContain('first finding');
  const known = await run('diagnose', ...FEW, '--first', '--baseline', 'whole.ndjson');
  expect(known.exitCode).toBe(0);
  expect(known.stderr + known.stdout).not.toMatch(/so far|first finding/);
});

test('gate --bail fails and writes JUnit', async () => {
  expect(await run('gate', ...FEW, '--bail')).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('ended at the first finding') });
  expect(await readFile(join(place.folder, 'reports', 'junit.xml'), 'utf8')).toContain(TITLE);
});

test('watch --first prints the finding once', async () => {
  const { exitCode, stdout } = await run('watch', '--first', '--for', '1s');
  expect(stdout.match(/FOUND.*/g)).toEqual([`FOUND     ${TITLE}`]);
  expect(exitCode).toBe(1);
});

test('--first is rejected together with --shard', async () => {
  expect(await run('diagnose', '--first', '--shard', '1/2')).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('--first') });
});
