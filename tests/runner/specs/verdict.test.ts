import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { junitReporter } from '../../../packages/aisbf-check/src/report/junit.js';
import { runAndFollow, runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { runSpecs as runPlugin } from '../../../packages/aisbf-check/src/vitest/plugin/spec-run.js';
import { completion, type Respond, startCluster } from './scripted-cluster.js';

// Each run has two specs: "bot", a chat whose result varies, and "home", which passes.

const FACTORS = {
  result: ['pass', 'fail', 'warning', 'none', 'skip'],
  permission: ['given', 'lacking', 'lacking-mutates'],
  require: ['nothing', 'specs'],
  filter: ['none', 'bot', 'home'],
  tolerance: ['none', 'waiver', 'baseline'],
} as const;

type Situation = { readonly [Factor in keyof typeof FACTORS]: (typeof FACTORS)[Factor][number] };
type Colour = 'green' | 'red';
/** `guide` is the row of "What green means" in docs/ci.md. */
type Row = readonly [when: Partial<Situation>, exitCode: number, junit: Colour, vitest: Colour, guide?: string];

/** The first row that fits a situation holds for it. */
const TABLE: readonly Row[] = [
  [{ filter: 'home' }, 0, 'green', 'green', 'is excluded by your filter'],
  [{ result: 'skip', filter: 'none' }, 0, 'green', 'green', 'has `skip`'],
  [{ result: 'skip', require: 'specs' }, 2, 'red', 'red'],
  [{ result: 'skip' }, 2, 'red', 'green'],
  [{ permission: 'lacking', filter: 'bot' }, 2, 'red', 'red'],
  [{ permission: 'lacking-mutates', filter: 'bot' }, 2, 'red', 'red'],
  [{ permission: 'lacking-mutates', require: 'nothing' }, 0, 'green', 'green', 'lacks only `mutates`'],
  [{ permission: 'lacking-mutates' }, 2, 'red', 'red', 'lacks only `mutates`, under `require: [specs]`'],
  [{ result: 'warning' }, 0, 'green', 'green', 'fails, and has `severity: warning`'],
  [{ permission: 'lacking' }, 2, 'red', 'red', 'lacks `--allow spends`'],
  [{ result: 'none' }, 2, 'red', 'red', 'has no result, for example because the budget is used up'],
  [{ result: 'fail', tolerance: 'none' }, 1, 'red', 'red', 'fails'],
  [{ result: 'fail' }, 0, 'green', 'green', 'fails, and a waiver or baseline covers it'],
  [{ result: 'pass' }, 0, 'green', 'green', 'passes'],
];

const SITUATIONS: readonly Situation[] = FACTORS.result
  .flatMap((result) =>
    FACTORS.permission.flatMap((permission) =>
      FACTORS.require.flatMap((require) =>
        FACTORS.filter.flatMap((filter) => FACTORS.tolerance.map((tolerance) => ({ result, permission, require, filter, tolerance }))),
      ),
    ),
  )
  .filter(({ permission, result, tolerance }) => permission !== 'lacking-mutates' || (result === 'pass' && tolerance === 'none'));

const rowOf = (situation: Readonly<Record<string, string>>): Row | undefined =>
  TABLE.find(([when]) => Object.entries(when).every(([factor, level]) => situation[factor] === level));

const WRITE = `as: probe
  request: DELETE /api/u/probe/config/rotations/old`;

const chatThatExpects = (text: string): string => `as: ops
  chat: { model: beta/m, prompt: Hello }
  expect: { content: { contains: ${text} } }`;

const specFile = ({ result, permission }: Situation): string => `
- name: bot
  ${permission === 'lacking-mutates' ? WRITE : chatThatExpects(result === 'pass' ? 'Hi' : 'Regards')}
  ${result === 'warning' ? 'severity: warning' : ''}
  ${result === 'skip' ? 'skip: later' : ''}
- { name: home, request: GET /home }`;

const clusterKeys = ({ result, permission, require, tolerance }: Situation): string => `
${permission === 'lacking' ? '' : 'allow: [spends]'}
${require === 'specs' ? 'require: [specs]' : ''}
${result === 'none' ? 'budget: { tokens: 1 }' : ''}
${tolerance === 'waiver' ? 'waivers: [{ finding: spec-fails, culprits: [bot], reason: known, expires: 2999-01-01 }]' : ''}`;

const node: Respond = ({ method }) => (method === 'POST' ? completion({ content: 'Hi' }) : {});
const colourOf = (isRed: boolean): Colour => (isRed ? 'red' : 'green');

async function verdictsIn(situation: Situation) {
  const { filter, tolerance } = situation;
  const { cluster, folder, env } = await startCluster(specFile(situation), node, { clusterKeys: clusterKeys(situation), nodeIds: ['n1'] });
  const options = { cluster, env, checks: [specs] };
  const record = join(folder, 'monday.ndjson');
  const monday = tolerance === 'baseline' ? await runChecks({ ...options, record }) : undefined;
  const baseline = monday && { name: record, findings: monday.document.findings, view: monday.view };
  const run = await runAndFollow({ ...options, requiresSpends: true, baseline, specs: filter === 'none' ? undefined : [filter] });

  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const namePattern = filter === 'none' ? undefined : new RegExp(`^${filter}`);
  const files = [cluster, join(folder, 'app.yaml')].map((file) => ({ file, namePattern }));
  const job = { options: { cluster, baseline: baseline?.name }, files, sessionFolder: folder, withAllure: false, isWatching: false };
  const plugin = await runPlugin(job, new AbortController().signal);
  const tests = files
    .map(({ file }) => plugin.testsOf(file))
    .flatMap((file) => [
      ...file.findings,
      ...file.specs.filter(({ name }) => namePattern?.test(name) ?? true).flatMap((spec) => spec.tests),
    ]);
  return {
    exitCode: run.document.exitCode,
    junit: colourOf(/<(failure|error) /.test(junitReporter.render(run))),
    vitest: colourOf(tests.some(({ outcome: { state } }) => state === 'failed' || state === 'broken')),
  };
}

describe.for(TABLE)('%j gives the exit code %d, JUnit %s and Vitest %s', (row) => {
  const [, exitCode, junit, vitest] = row;
  test.for(SITUATIONS.filter((situation) => rowOf(situation) === row))(
    'result $result, permission $permission, require $require, filter $filter, tolerance $tolerance',
    async (situation) => expect(await verdictsIn(situation)).toEqual({ exitCode, junit, vitest }),
  );
});

test('every situation has a row', () => {
  expect(SITUATIONS.filter((situation) => rowOf(situation) === undefined)).toEqual([]);
});

test('the guide shows these rows', () => {
  const sections = readFileSync(new URL('../../../docs/ci.md', import.meta.url), 'utf8').split(/^## /m);
  const shown = sections.find((section) => section.startsWith('What green means'))?.match(/^\|.*\| \d \|.*$/gm);
  const rows = TABLE.flatMap(([, exitCode, junit, vitest, guide]) => (guide ? `| ${guide} | ${exitCode} | ${junit} | ${vitest} |` : []));
  expect(shown?.toSorted()).toEqual(rows.toSorted());
});
