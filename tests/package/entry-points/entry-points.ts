import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { inThisProcess } from '../../cli/command-line.js';
import { runAction } from '../../integrations/github/composite-action.js';

export interface Place {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

interface Seen {
  readonly exitCode: number | undefined;
  /** Says for each test of a spec, named `SPEC > on NODE`, whether it passed. */
  readonly tests: Readonly<Record<string, boolean>>;
  readonly output: string;
}

const RESULTS = 'reports/document.json';
const REPORT = ['--report', `json=${RESULTS}`];
const aisbfCheck = ({ cwd, env }: Place, ...words: readonly string[]) => inThisProcess(words, cwd, env);

async function takeResults({ cwd }: Place, output: string) {
  const text = await readFile(join(cwd, RESULTS), 'utf8').catch((cause) => Promise.reject(new Error(output, { cause })));
  await rm(join(cwd, RESULTS));
  return JSON.parse(text);
}

async function fromDocument(place: Place, exitCode: number | undefined, output: string): Promise<Seen> {
  const specs: { name: string; tests: { node: string; status: string }[] }[] = (await takeResults(place, output)).specs ?? [];
  const entries = specs.flatMap(({ name, tests }) => tests.map(({ node, status }) => [`${name} > on ${node}`, status === 'pass']));
  return { exitCode, output, tests: Object.fromEntries(entries) };
}

async function command(place: Place, ...words: readonly string[]): Promise<Seen> {
  const { exitCode, stdout, stderr } = await aisbfCheck(place, ...words, ...REPORT);
  return fromDocument(place, exitCode, `${stderr}\n${stdout}`);
}

async function vitest(place: Place, config: string): Promise<Seen> {
  const words = ['run', '-c', config, '--reporter=default', '--reporter=json', `--outputFile=${RESULTS}`];
  const { exitCode, all } = await execa('vitest', words, { ...place, preferLocal: true, extendEnv: false, reject: false, all: true });
  const files: { assertionResults: { title: string; status: string }[] }[] = (await takeResults(place, all)).testResults;
  const entries = files
    .flatMap(({ assertionResults }) => assertionResults)
    .map(({ title, status }) => [title.replace(/^specs\/([^/]+)\/.*\/(\w+)$/, '$2 > on $1'), status === 'passed'] as const)
    .filter(([name]) => name.includes(' > on '));
  return { exitCode, output: all, tests: Object.fromEntries(entries) };
}

export const VITEST_FILES = {
  'plugin.config.mjs': `import { aisbfCheck } from 'aisbf-check/vitest';
export default { plugins: [aisbfCheck({ allow: ['spends'], checks: 'all' })] };`,
  'suite.config.mjs': "export default { test: { include: ['suite.mjs'] } };",
  'suite.mjs': "import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests({ allow: ['spends'] });",
};

export const ENTRY_POINTS: readonly { name: string; isVitest?: true; start: (place: Place) => Promise<Seen> }[] = [
  { name: 'gate', start: (place) => command(place, 'gate', '--allow', 'spends') },
  { name: 'gate --quick', start: (place) => command(place, 'gate', '--quick', '--allow', 'spends') },
  { name: 'nightly', start: (place) => command(place, 'nightly', '--allow', 'spends') },
  {
    name: 'merged shards',
    async start(place) {
      for (const shard of [1, 2])
        await aisbfCheck(place, 'gate', '--allow=spends', '--seed=table', `--shard=${shard}/2`, `--record=${shard}.ndjson`);
      return command(place, 'merge', '1.ndjson', '2.ndjson');
    },
  },
  { name: 'the plugin', isVitest: true, start: (place) => vitest(place, 'plugin.config.mjs') },
  { name: 'clusterTests', isVitest: true, start: (place) => vitest(place, 'suite.config.mjs') },
  {
    name: 'the action',
    async start(place) {
      const { cwd, env } = place;
      const job = {
        workspace: cwd,
        action: join(import.meta.dirname, '../../..'),
        temporary: join(cwd, 'runner'),
        token: 'job-token',
        env,
      };
      const { exitCode, log } = await runAction(job, { allow: 'spends' });
      return fromDocument(place, exitCode, log);
    },
  },
];
