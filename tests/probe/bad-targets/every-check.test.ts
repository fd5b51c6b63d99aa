import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import type { ResultStatus } from '../../../packages/aisbf-check/src/model/test-result.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { allAt, badEvidence, clusterOf, runAgainst } from './run-against.js';
import { renderTable } from './table.js';
import { type BadTarget, badTargets } from './targets.js';

/** This is enough for any response that ever arrives, even on a busy machine. */
const PATIENT_MS = 5_000;
/** Every request to a target that never finishes its response costs this time. */
const HURRIED_MS = 600;
const BUSY: readonly string[] = ['connect-timeout', 'headers-timeout', 'body-timeout'];

let lab: Lab;
let cluster: Cluster;
let folder: string;
const results = new Map<string, Map<string, ResultStatus[]>>();

beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native' });
  cluster = await clusterOf(lab);
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-bad-targets-'));
});
afterAll(async () => {
  await lab[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

function keep(check: string, target: string, status: ResultStatus): void {
  const row = results.get(check) ?? new Map<string, ResultStatus[]>();
  results.set(check, row.set(target, [...(row.get(target) ?? []), status]));
}

/** Asserts what must hold for every run against a misbehaving target. */
function demand(view: RunView, target: BadTarget, chatsOnly: boolean): void {
  const { ended } = view.record;
  expect(ended?.problems ?? []).toEqual([]);
  expect(ended?.interrupted).toBeUndefined();
  const met = view.cells
    .map((cell) => ({ cell, questions: badEvidence(view, cell, chatsOnly) }))
    .filter(({ questions }) => questions.length > 0);
  const passes = met.filter(({ cell }) => cell.verdict.status === 'pass').map(({ cell }) => `${cell.id}: ${cell.verdict.reason}`);
  expect(passes).toEqual([]);
  if (!chatsOnly) for (const { cell } of met) keep(cell.cell.check, target.name, cell.verdict.status);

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
  const reasons = met.map(({ cell }) => cell.verdict.reason).join('\n');
  if (!chatsOnly) expect(reasons).toMatch(target.says);
  // The record keeps no more of the body than its limit allows.
  for (const { outcome } of asked) {
    if (outcome.kind === 'answered' && outcome.answer.kind === 'http') expect(outcome.answer.body.length).toBeLessThanOrEqual(64 * 1024);
  }
}

describe.each(badTargets)('$name', (target) => {
  test('from every node, balancer and neighbour', async () => {
    await using place = await target.open();
    const ca = place.ca === undefined ? undefined : join(folder, `${target.name.replaceAll(/\W/g, '-')}.pem`);
    if (ca !== undefined && place.ca !== undefined) await writeFile(ca, place.ca);
    demand(await runAgainst(allAt(cluster, place, ca, target.endless === true ? HURRIED_MS : PATIENT_MS)), target, false);
  });
});

// One target stands for each way to fail: a wrong body, no response, a broken body, and a body without an end.
const cases = badTargets.filter(({ name }) => ['HTML with 200', 'reset', 'chunked truncated', 'endless body'].includes(name));

describe('from chats alone', () => {
  test.each(cases)('$name does not pass', async (target) => {
    await using place = await target.open(cluster.nodes[0]?.url);
    demand(await runAgainst(allAt(cluster, place, undefined, target.endless === true ? 2 * HURRIED_MS : PATIENT_MS)), target, true);
  });
});

test('the results by check and target match bad-targets.md', async () => {
  // `demand` holds for every check. The page pins the results of those that it lists, so that a new check need not touch it.
  const stored = await readFile(new URL('./bad-targets.md', import.meta.url), 'utf8');
  const listed = allChecks.map(({ id }) => id).filter((id) => stored.includes(`| \`${id}\` |`));
  const page = renderTable(listed, results);
  process.stderr.write(page.slice(page.indexOf('| |')));
  expect(page).not.toContain('PASS');
  await expect(page).toMatchFileSnapshot('./bad-targets.md');
});
