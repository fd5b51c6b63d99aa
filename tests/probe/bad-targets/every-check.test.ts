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
import { drawn, sampleText } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';
import { allAt, badEvidence, clusterOf, runAgainst } from './run-against.js';
import { renderTable } from './table.js';
import { type BadTarget, badTargets } from './targets.js';

/** Enough for any answer that comes at all, on a busy machine too. */
const PATIENT_MS = 5_000;
/** For a place that never comes to an end: every request to it costs this. */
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

/** What must hold of every run against a bad place. */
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

  // HEAD is answered without the body that is bad.
  const asked = view.record.observations.filter(
    ({ question }) => question.kind === 'http' && question.method !== 'HEAD' && (!chatsOnly || question.method === 'POST'),
  );
  const classes = new Set(
    asked.flatMap(({ outcome }) => (outcome.kind === 'withheld' ? [] : [outcome.kind === 'answered' ? 'answered' : outcome.class])),
  );
  expect(target.met.some((name) => classes.has(name))).toBe(true);
  // A machine that is too busy may make a timeout of anything.
  expect([...target.met, ...BUSY]).toEqual(expect.arrayContaining([...classes]));
  const reasons = met.map(({ cell }) => cell.verdict.reason).join('\n');
  if (!chatsOnly) expect(reasons).toMatch(target.says);
  // Nothing of it is kept beyond what a record may hold.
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

// Of the others all or nothing is bad.
const partly = badTargets.filter(({ whole }) => whole !== true);
const SAMPLE = 4;
const seed = scenarioSeed();
const cases = drawn(partly, SAMPLE, seed);

describe(`from chats alone (${sampleText(cases.length, partly.length, seed)})`, () => {
  test.each(cases)('$name is no pass either', async (target) => {
    await using place = await target.open(cluster.nodes[0]?.url);
    demand(await runAgainst(allAt(cluster, place, undefined, target.endless === true ? 2 * HURRIED_MS : PATIENT_MS)), target, true);
  });
});

test('the table of check and target is that of docs/internals/bad-targets.md', async () => {
  // `demand` holds for every check. The page pins the results of those that it lists, so that a new check need not touch it.
  const stored = await readFile(new URL('../../../docs/internals/bad-targets.md', import.meta.url), 'utf8');
  const listed = allChecks.map(({ id }) => id).filter((id) => stored.includes(`| \`${id}\` |`));
  const page = renderTable(listed, results);
  process.stderr.write(page.slice(page.indexOf('| |')));
  expect(page).not.toContain('PASS');
  await expect(page).toMatchFileSnapshot('../../../docs/internals/bad-targets.md');
});
