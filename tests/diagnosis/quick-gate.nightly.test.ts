import { join } from 'node:path';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { stageOf } from '../../packages/aisbf-check/src/checks/catalogue.js';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { isInQuickRun } from '../../packages/aisbf-check/src/runner/plan.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { testWithLab } from '../../packages/lab/src/vitest/index.js';
import { aWorkspace } from '../cli/command-line.js';

const test = testWithLab({ engine: 'native' });

async function quickGate(lab: Pick<Lab, 'clusterFile' | 'env'>, settings: object = {}) {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', stringify({ ...parse(lab.clusterFile), limits: { observeMs: 0 }, ...settings }));
  const { stdout, stderr } = await place.runWith(lab.env, 'gate', '--quick', '--json', '--record', 'run.ndjson');
  const document = documentSchema.parse(JSON.parse(stdout));
  const judged = await place.runWith(lab.env, 'judge', 'run.ndjson');
  expect(judged.exitCode).toBe(document.exitCode);
  const { started, planned, observations } = await readRecord(join(place.folder, 'run.ndjson'));
  // `spent` also counts the side probe of each slow chat, and so depends on the speed of the machine.
  const requests = new Set(observations.flatMap(({ question }) => (question.kind === 'http' ? [question.key] : []))).size;
  const laterChecks = [
    ...new Set(planned?.cells.filter((test) => !isInQuickRun(started.cluster, test, stageOf)).map(({ check }) => check)),
  ];
  return { ...document, requests, stderr, text: judged.stdout.replace(/\s+/g, ' '), laterChecks };
}

const LEFT_OUT = /security and intermittent failures \(--quick skipped \d+ tests\)/;

test('a healthy lab passes with at most 170 requests, and the report says what was skipped', async ({ lab }) => {
  const { exitCode, findings, spent, requests, stderr, text } = await quickGate(lab);
  expect({ exitCode, findings }).toEqual({ exitCode: 0, findings: [] });
  expect(spent.completions).toBeGreaterThan(0);
  expect(requests).toBeLessThanOrEqual(170);
  expect(text).toMatch(LEFT_OUT);
  expect(stderr).not.toMatch(/^route /m);
});

test('a required check of a later stage still runs', async ({ lab }) => {
  const { checks, laterChecks } = await quickGate(lab, { allow: [], require: ['auth-matrix'] });
  expect(checks).toContainEqual(expect.objectContaining({ id: 'auth-matrix', verdict: 'pass' }));
  expect(laterChecks).toEqual([]);
});

test.for([
  ['every-other-request-fails', 'node-errors', 'aisbf-2'],
  ['token-works-here-not-there', 'token-scope-mcp', 'alice'],
] as const)('%s is found: %s at %s', async ([symptom, fault, on], { lab }) => {
  await lab.inject(fault, { on });
  const { exitCode, findings, text, laterChecks } = await quickGate(lab);
  expect(exitCode).toBe(1);
  expect(findings[0]).toMatchObject({ symptom, culprits: [{ level: on }] });
  expect(text).toMatch(/security.* \(--quick skipped \d+ tests\)/);
  expect(laterChecks.filter((check) => stageOf({ check }) === 'audit')).toEqual([]);
  if (fault === 'token-scope-mcp') expect(laterChecks).toEqual([]);
});

test('the plan of three routes lists the chats beside their own, and the gate passes within it', async ({ lab }) => {
  const models = ['autoselect:chat-default', 'rotation:support-private-rotation', 'autoselect:coding-default'];
  const routes = models.map((model) => ({ id: model.split(':')[1], model, identities: ['admin'] }));
  const { exitCode, spent } = await quickGate(lab, { routes, allow: ['spends'] });
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', stringify({ ...parse(lab.clusterFile), routes, allow: ['spends'] }));
  const plan = await place.runWith(lab.env, 'gate', '--quick', '--plan');
  expect(exitCode).toBe(0);
  expect(spent.completions).toBeLessThanOrEqual(3 * 4 + 13);
  expect(plan.stdout.match(/^ +(\d+ to )?\d+ {2}[a-z].*/gm)).toEqual([
    expect.stringMatching(/12 {2}the declared routes/),
    expect.stringMatching(/6 to 9 {2}a control chat/),
    expect.stringMatching(/3 {2}each node reads the cached response/),
    expect.stringMatching(/1 {2}each neighbour/),
  ]);
});

test('a run that only reads goes on if the balancer has a dead upstream', async ({ lab }) => {
  await lab.inject('balancer-keeps-dead-node');
  const { exitCode, findings, laterChecks } = await quickGate(lab, { allow: [] });
  expect({ exitCode, laterChecks }).toEqual({ exitCode: 1, laterChecks: ['node-health', 'balancer-parity'] });
  expect(findings[0]).toMatchObject({ symptom: 'every-other-request-fails', layer: 'balancer' });
});
