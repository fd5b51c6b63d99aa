import { join } from 'node:path';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import type { Lab } from '../../packages/lab/src/lab.js';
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
  const { planned, observations } = await readRecord(join(place.folder, 'run.ndjson'));
  // `spent` also counts the side probe of each slow chat, and so depends on the speed of the machine.
  const requests = new Set(observations.flatMap(({ question }) => (question.kind === 'http' ? [question.key] : []))).size;
  return { ...document, requests, stderr, text: judged.stdout.replace(/\s+/g, ' '), hasStopped: planned?.leftOut !== undefined };
}

const LEFT_OUT = /audit and watch \(--quick skipped \d+ test cases\)/;

test('a healthy lab passes with at most 150 requests, and the report says what was skipped', async ({ lab }) => {
  const { exitCode, findings, spent, requests, stderr, text } = await quickGate(lab);
  expect({ exitCode, findings }).toEqual({ exitCode: 0, findings: [] });
  expect(spent.completions).toBeGreaterThan(0);
  expect(requests).toBeLessThanOrEqual(150);
  expect(text).toMatch(LEFT_OUT);
  expect(stderr).toMatch(/^route \S+: (\d+) of \1 tests passed$/m);
});

test('a required check of a later stage still runs', async ({ lab }) => {
  const { checks, hasStopped } = await quickGate(lab, { allow: [], require: ['auth-matrix'] });
  expect(checks).toContainEqual(expect.objectContaining({ id: 'auth-matrix', verdict: 'pass' }));
  expect(hasStopped).toBe(true);
});

test.for([
  ['every-other-request-fails', 'node-errors', 'aisbf-2'],
  ['change-not-visible', 'node-on-sqlite', 'aisbf-2'],
  ['stale-or-cross-environment-cache', 'shared-prefix', 'staging'],
  ['token-works-here-not-there', 'token-scope-mcp', 'alice'],
] as const)('%s is found: %s at %s', async ([symptom, fault, on], { lab }) => {
  await lab.inject(fault, { on });
  const { exitCode, findings, text, hasStopped } = await quickGate(lab);
  expect(exitCode).toBe(1);
  expect(findings[0]).toMatchObject({ symptom, culprits: [{ level: on }] });
  expect(LEFT_OUT.test(text)).toBe(hasStopped);
  if (fault === 'token-scope-mcp') expect(hasStopped).toBe(true);
});

test('a run that only reads goes on if the balancer has a dead upstream', async ({ lab }) => {
  await lab.inject('balancer-keeps-dead-node');
  const { exitCode, findings, hasStopped } = await quickGate(lab, { allow: [] });
  expect({ exitCode, hasStopped }).toEqual({ exitCode: 1, hasStopped: false });
  expect(findings[0]).toMatchObject({ symptom: 'every-other-request-fails', layer: 'balancer' });
});
