import { readFile, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { labOnFiles, readSpecs, runChecksOf } from '../../packages/lab/src/uses/reproduce/index.js';
import { aWorkspace, inChildProcess, type Workspace } from '../cli/command-line.js';
import { inWorkspace } from './in-workspace.js';
import { runWrittenTest } from './written-test.js';

const root = join(import.meta.dirname, '../..');
const TITLE = /default key prefix/;

let project: Workspace;
const path = (name: string): string => join(project.folder, name);

async function reproduce(record = 'bug.ndjson') {
  await rm(path('ticket'), { recursive: true, force: true });
  return project.run('reproduce', record, '--config', 'aisbf', '--out', 'ticket');
}

const provider = (id: string) => ({
  id,
  name: id,
  type: 'kilo',
  endpoint: `https://${id}.invalid/v1`,
  api_key_required: true,
  api_key: 'set-on-deploy',
  models: [{ name: 'chat' }],
});

/** The files have two unrelated bugs: a misspelt member of a rotation, which a spec shows, and a missing prefix, which a check shows. */
async function writeFiles(member: string, responseCache: object): Promise<void> {
  const rotation = (id: string) => ({ model_name: id, providers: [{ provider_id: id, models: [{ name: 'chat', weight: 1 }] }] });
  const redis = { redis_host: 'cache.invalid', redis_port: 6379, redis_db: 0 };
  const files = {
    providers: { providers: { main: provider('main') } },
    rotations: { rotations: { support: rotation(member), general: rotation('main') } },
    aisbf: {
      auth: { enabled: true, tokens: ['set-on-deploy'] },
      cache: { type: 'redis', ...redis, redis_key_prefix: 'shop:' },
      response_cache: { enabled: true, backend: 'redis', ...redis, ttl: 600, ...responseCache },
    },
  };
  for (const [name, value] of Object.entries(files)) await project.write(`aisbf/${name}.json`, JSON.stringify(value));
}

const REPAIRED_CACHE = { redis_key_prefix: 'shop:response:' };

beforeAll(async () => {
  // `lab` starts its command with the path of the running program.
  project = await aWorkspace((words, cwd, env) => (words[0] === 'lab' ? inChildProcess : inWorkspace)(words, cwd, env));
  await symlink(join(root, 'node_modules'), path('node_modules'));
  await writeFiles('mian', {});
  await project.write(
    'aisbf-check.yaml',
    `nodes: [{ id: n1, url: "http://n1.invalid:17765" }]
identities: [{ id: ops, kind: global, token: "\${OPS_TOKEN}" }]
redis: { url: "\${REDIS_URL}", cachePrefix: "shop:", responsePrefix: "shop:response:" }
specs:
  - { name: ticket, as: ops, chat: { model: rotation/support, prompt: Where is order 4711? } }
  - { name: greeting, as: ops, chat: { model: rotation/general, prompt: Good day to Mrs Miller } }
`,
  );
  const inLab = ['lab', '--engine', 'native', '--cluster', 'aisbf-check.yaml', '--config', 'aisbf', '--'];
  const { stdout, stderr } = await project.run(...inLab, 'diagnose', '--record', 'bug.ndjson');
  expect(stdout.replace(/\s+/g, ' '), stderr).toMatch(TITLE);
});
afterAll(() => project?.[Symbol.asyncDispose]());

const runRegressionTest = () => runWrittenTest(project.folder, '--no-cache', '--config', 'ticket/regression.config.mjs');

test('a failed spec and a failed check each give a test that is red until the files are repaired', async () => {
  await writeFiles('mian', {});
  const { exitCode, stdout, stderr } = await reproduce();
  expect(exitCode, stdout + stderr).toBe(0);
  const [source, specs, data] = await Promise.all(
    ['test.ts', 'yaml', 'json'].map((extension) => readFile(path(`ticket/regression.${extension}`), 'utf8')),
  );
  expect(source?.split('\n')[1]).toMatch(/CI must install .*MariaDB and Redis .* or Docker/);
  expect(specs).toContain('Where is order 4711?');
  expect(`${specs}${data}`).not.toContain('Miller');

  const red = await runRegressionTest();
  expect(red).toMatch(/Tests +2 failed \(2\)/);
  expect(red).toMatch(/did not pass in the lab\s+finding .*default key prefix/);

  await writeFiles('main', REPAIRED_CACHE);
  expect(await runRegressionTest()).toMatch(/Tests +2 passed \(2\)/);

  await rm(path('aisbf/aisbf.json'));
  const recorded = JSON.parse(data ?? '');
  const options = { config: ['aisbf'], from: project.folder, specs: readSpecs(path('ticket'), 'regression.yaml'), recorded };
  await using lab = await startLab(labOnFiles({ ...options, engine: 'native' }));
  const report = expect.stringContaining('no longer have aisbf.json');
  expect(await runChecksOf(lab, Object.values(recorded.findings)[0])).toEqual({ status: 'failed', report });
});

test('a finding that a lab of the files lacks gives no test, and the result says why', async () => {
  await writeFiles('mian', REPAIRED_CACHE);
  const { stdout, stderr } = await reproduce();
  expect(stdout, stderr).toMatch(/no test +".*default key prefix.*": its checks pass in a lab of your files/);
  expect(await readFile(path('ticket/regression.test.ts'), 'utf8')).not.toContain('runChecksOf');
});

test('an export is told that the record is needed', async () => {
  await project.run('export', 'bug.ndjson');
  expect(await reproduce('bug.export.ndjson')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^NOT REPRODUCED: an export has no texts of specs.*needs the run record/),
  });
});
