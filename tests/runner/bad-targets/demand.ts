import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import type { ResultStatus } from '../../../packages/aisbf-check/src/model/test-result.js';
import { allAt, badEvidence, runAgainst } from './run-against.js';
import type { BadTarget } from './targets.js';

/** This is enough for any response that ever arrives, even on a busy machine. */
const PATIENT_MS = 5_000;
/** Every request to a target that never finishes its response costs this time. */
const HURRIED_MS = 600;
const BUSY: readonly string[] = ['connect-timeout', 'headers-timeout', 'body-timeout'];

/** The result of a test case that met the bad target. */
interface Met {
  readonly check: string;
  readonly status: ResultStatus;
}

/** Asserts what must hold for every run against a misbehaving target. */
function demand(view: RunView, target: BadTarget, chatsOnly: boolean): readonly Met[] {
  const { ended } = view.record;
  expect(ended?.problems ?? []).toEqual([]);
  expect(ended?.interrupted).toBeUndefined();
  const met = view.cases
    .map((test) => ({ test, questions: badEvidence(view, test, chatsOnly) }))
    .filter(({ questions }) => questions.length > 0);
  const passes = met.filter(({ test }) => test.result.status === 'pass').map(({ test }) => `${test.id}: ${test.result.reason}`);
  expect(passes).toEqual([]);

  // A response to HEAD lacks the malformed body.
  const asked = view.record.observations.filter(
    ({ question }) => question.kind === 'http' && question.method !== 'HEAD' && (!chatsOnly || question.method === 'POST'),
  );
  const classes = new Set(
    asked.flatMap(({ outcome }) => (outcome.kind === 'withheld' ? [] : [outcome.kind === 'answered' ? 'answered' : outcome.class])),
  );
  expect(target.met.some((name) => classes.has(name))).toBe(true);
  // On a busy machine any request may time out.
  expect([...target.met, ...BUSY]).toEqual(expect.arrayContaining([...classes]));
  const reasons = met.map(({ test }) => test.result.reason).join('\n');
  if (!chatsOnly) expect(reasons).toMatch(target.says);
  // The record keeps no more of the body than its limit allows.
  for (const { outcome } of asked) {
    if (outcome.kind === 'answered' && outcome.answer.kind === 'http') expect(outcome.answer.body.length).toBeLessThanOrEqual(64 * 1024);
  }
  return met.map(({ test: judged }) => ({ check: judged.test.check, status: judged.result.status }));
}

/** Puts the target in the place of every node, balancer and neighbour. */
export async function expectNoPassAnywhere(cluster: Cluster, target: BadTarget): Promise<readonly Met[]> {
  await using place = await target.open();
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-bad-targets-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const caFile = join(folder, 'ca.pem');
  if (place.ca !== undefined) await writeFile(caFile, place.ca);
  const timeoutMs = target.endless === true ? HURRIED_MS : PATIENT_MS;
  return demand(await runAgainst(allAt(cluster, place, place.ca === undefined ? undefined : caFile, timeoutMs)), target, false);
}

/** Lets the target respond to chats, and a healthy node to everything else. */
export async function expectNoPassOfChats(cluster: Cluster, target: BadTarget): Promise<void> {
  await using place = await target.open(cluster.nodes[0]?.url);
  demand(await runAgainst(allAt(cluster, place, undefined, target.endless === true ? 2 * HURRIED_MS : PATIENT_MS)), target, true);
}
