import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { createServer, request as send } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { allChecks, assess, assessmentFor, readRecord, withCommandAsSpec } from 'aisbf-check/runs';
import { attempt } from 'es-toolkit';
import { execa } from 'execa';
import { startFakeAisbf } from 'fake-aisbf';
import type { ScriptRule } from 'fake-aisbf/upstreams';
import { expect, test } from 'vitest';
import { aWorkspace } from '../command-line.js';

const ROOT = join(import.meta.dirname, '../../..');
const TOOL = join(ROOT, 'bin/aisbf-check.js');
const APPLICATION = [process.execPath, join(import.meta.dirname, 'application.mjs')];
const TITLE: ScriptRule = { when: { contains: 'as JSON' }, json: { title: 'The export hangs' } };
const CUT_TITLE: ScriptRule = { when: { contains: 'as JSON' }, text: '{"title": "The', finishReason: 'length' };
const GATE = ['gate', '--allow', 'spends', '--check', 'specs', '--record', 'run.ndjson'];

const member = (id: string, weight: number) => ({ provider_id: id, models: [{ name: `${id}-1`, weight }] });
const ROTATIONS = {
  triage: { model_name: 'triage', providers: [member('oak', 10), member('elm', 1)] },
  turns: { model_name: 'turns', providers: [member('oak', 5), member('elm', 5)] },
  spares: { model_name: 'spares', providers: [member('oak', 10), member('elm', 1), member('ash', 1)] },
};

/** Starts fake nodes of 0.100.0 in this process, and writes their cluster file. */
async function aCluster(nodeCount: number, { hasGlobalToken = true } = {}) {
  const stack = new AsyncDisposableStack();
  const place = stack.use(await aWorkspace());
  const provider = (id: string) => ({
    ...{ id, name: id, type: 'kilo', endpoint: `http://${id}.invalid/v1`, api_key: 'sk-made-up', api_key_required: true },
    models: [{ name: `${id}-1` }],
  });
  await place.write(
    'aisbf/providers.json',
    JSON.stringify({ providers: { oak: provider('oak'), elm: provider('elm'), ash: provider('ash') } }),
  );
  await place.write('aisbf/rotations.json', JSON.stringify({ rotations: ROTATIONS }));
  const start = () => startFakeAisbf({ config: join(place.folder, 'aisbf'), user: 'app', release: '0.100.0' });
  const nodes = await Promise.all(Array.from({ length: nodeCount }, start));
  for (const node of nodes) stack.defer(() => node.stop());
  for (const node of nodes) node.script([TITLE]);
  const env = { OPS_TOKEN: nodes[0]?.globalToken, APP_TOKEN: nodes[0]?.clientOptions('app').apiKey };
  const ops = hasGlobalToken ? [{ id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` }] : [];
  const identities = [...ops, { username: 'app', role: 'admin', token: `\${APP_TOKEN}` }];
  const cluster = { nodes: nodes.map(({ url }, index) => ({ id: `n${index + 1}`, url })), identities, require: ['specs'] };
  await place.write('aisbf-check.yaml', JSON.stringify(cluster));
  const run = async (words: readonly string[], more = {}) => {
    const { exitCode, stdout, stderr } = await place.runWith({ ...env, ...more }, ...words);
    return { exitCode, stderr, text: `${stderr} ${stdout}`.replaceAll(/\s+/g, ' ') };
  };
  return {
    nodes,
    env,
    run,
    folder: place.folder,
    write: place.write,
    /** Starts a program in the cluster's folder, which `reproduce` and its test take from their process. */
    start: (...words: readonly string[]) => execa(process.execPath, words, { cwd: place.folder, all: true, reject: false }),
    read: (name: string): string => readFileSync(join(place.folder, name), 'utf8'),
    gate: (tests: string, more = {}, options: readonly string[] = []) =>
      run([...GATE, ...options, '--', ...APPLICATION, ...tests.split(' ')], more),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

test('a red gate names the node, keeps the command to itself, and its replay verifies the repair', async () => {
  await using cluster = await aCluster(3);
  cluster.nodes[1]?.script([CUT_TITLE]);
  const gate = await cluster.gate('title --password=argument-canary');
  expect(gate.exitCode, gate.text).toBe(1);
  expect(gate.text).toContain('ERROR Your tests (node) fail on n2');
  expect(gate.text).toContain('"Give a title as JSON."');
  expect(gate.text).toContain('your tests on n3: 1 request, exit code 0');
  expect(gate.text).toContain('secret of the cluster file: APP_TOKEN, OPS_TOKEN');
  expect(gate.text).toMatch(/aisbf-check diagnose --allow spends (--cluster \S+ )?-- YOUR COMMAND/);
  expect(gate.stderr.match(/FAILED title with \[redacted:token\]/g)).toHaveLength(1);
  expect(gate.text + cluster.read('run.ndjson')).not.toContain('argument-canary');
  expect(cluster.read('run.ndjson') + cluster.read('reports/junit.xml')).not.toContain('FAILED title');

  const judged = await cluster.run(['judge', 'run.ndjson', '--allure', 'allure', '--report', 'html=page.html']);
  expect(judged).toMatchObject({ exitCode: 1, text: expect.stringContaining('Your tests (node) fail on n2') });
  expect(await cluster.run(['export', 'run.ndjson', '--out', 'export.ndjson'])).toMatchObject({ exitCode: 0 });
  expect(cluster.read('export.ndjson')).not.toMatch(/Give a title|APP_TOKEN"\]/);
  expect(await cluster.run(['judge', 'export.ndjson'])).toMatchObject({ exitCode: 1, text: expect.stringMatching(/ERROR .* on n2/) });

  const assessment = assess(await readRecord(join(cluster.folder, 'run.ndjson')), allChecks, { now: new Date() });
  expect(withCommandAsSpec(assessment.view).ctx.cluster.specs?.[0]?.steps).toMatchObject([
    { action: { kind: 'chat', model: 'rotation/triage' }, expect: [{ kind: 'finishReason', matcher: { not: { equals: 'length' } } }] },
  ]);

  const { document } = assessmentFor('service', assessment);
  expect(document.findings.map(({ title }) => title)).toEqual(['Your tests (node) fail on n2']);
  expect(JSON.stringify(document)).not.toMatch(/Give a title|FAILED title/);

  const replay = ['replay', 'run.ndjson', '--allow', 'spends'];
  expect(await cluster.run([...replay, '--', ...APPLICATION, 'title'])).toMatchObject({
    exitCode: 1,
    text: expect.stringContaining('STILL FAILS'),
  });
  cluster.nodes[1]?.script([TITLE]);
  expect(await cluster.run(replay)).toMatchObject({ exitCode: 1, text: expect.stringMatching(/CANNOT REPLAY .* add -- YOUR COMMAND/) });
  expect(await cluster.run([...replay, '--', ...APPLICATION, 'title'])).toMatchObject({ exitCode: 0 });
});

const REPRODUCE = [TOOL, 'reproduce', 'run.ndjson', '--engine', 'native', '--out', 'repro'];

test('reproduce writes the deciding request as a test that is red until the repair', async () => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([{ ...CUT_TITLE, when: { ...CUT_TITLE.when, provider: 'oak' } }, TITLE]);
  expect(await cluster.gate('hello title')).toMatchObject({ exitCode: 1 });
  const reproduced = await cluster.start(...REPRODUCE, '--config', 'aisbf');
  expect(reproduced.exitCode, reproduced.all).toBe(0);
  expect(cluster.read('repro/regression.yaml')).toContain('Give a title as JSON.');
  expect(cluster.read('repro/regression.yaml')).not.toContain('Say hello.');

  await symlink(join(ROOT, 'node_modules'), join(cluster.folder, 'node_modules'));
  const runTest = () => cluster.start('node_modules/vitest/vitest.mjs', 'run', '--config', 'repro/regression.config.mjs');
  expect(await runTest()).toMatchObject({ exitCode: 1, all: expect.stringMatching(/Spec "your tests \(node\)" fails on n1: .*length/) });
  const triage = { ...ROTATIONS.triage, providers: [member('oak', 1), member('elm', 10)] };
  await cluster.write('aisbf/rotations.json', JSON.stringify({ rotations: { ...ROTATIONS, triage } }));
  expect(await runTest()).toMatchObject({ exitCode: 0, all: expect.stringContaining('Spec "your tests (node)" passes in the lab') });
});

test('reproduce writes no test if only the wording of a reply failed the command', async () => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([{ when: { contains: 'as JSON' }, text: 'Gladly.' }]);
  expect(await cluster.gate('title')).toMatchObject({ exitCode: 1 });
  for (const options of [[], ['--config', 'aisbf']])
    expect(await cluster.start(...REPRODUCE, ...options)).toMatchObject({
      exitCode: 64,
      all: expect.stringContaining('wording of a reply'),
    });
  expect(existsSync(join(cluster.folder, 'repro'))).toBe(false);
});

test('streams, listings and a path that AISBF lacks pass, and the report names the members that a stream may have missed', async () => {
  await using cluster = await aCluster(1);
  const { exitCode, text } = await cluster.gate('fallback models stream', { ROUTE: 'rotation/turns' });
  expect(exitCode, text).toBe(0);
  expect(text).toContain('may have missed that of oak/oak-1 and elm/elm-1');
});

test('one shard runs the command, and merge and the history need none', async () => {
  await using cluster = await aCluster(2);
  for (const node of cluster.nodes) node.script([CUT_TITLE]);
  const shard = (index: number) => cluster.gate('title', {}, ['--shard', `${index}/2`, '--seed', 'same', '--record', `${index}.ndjson`]);
  const shards = [await shard(1), await shard(2)];
  expect(shards.map(({ text }) => text.includes('your tests on n')).toSorted()).toEqual([false, true]);
  const merged = await cluster.run(['merge', '1.ndjson', '2.ndjson', '--record', 'merged/run.ndjson']);
  expect(merged).toMatchObject({ exitCode: 1, text: expect.stringContaining('ERROR Your tests (node) fail') });
  expect((await cluster.run(['history', 'merged'])).text).toContain('Your tests (node) fail');
});

test('a nightly run may consist of the command alone', async () => {
  await using cluster = await aCluster(1);
  const { exitCode, text } = await cluster.run(['nightly', '--allow', 'spends', '--check', 'specs', '--', ...APPLICATION, 'hello']);
  expect({ exitCode, text }).toMatchObject({ exitCode: 0, text: expect.stringContaining('✓ your tests (node)') });
});

test('a member whose reply only the tests reject is the suspect', async () => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([{ when: { provider: 'elm', contains: 'as JSON' }, text: 'Gladly.' }, TITLE]);
  const { exitCode, text } = await cluster.gate('title', { ROUTE: 'rotation/turns' });
  expect(exitCode, text).toBe(1);
  expect(text).toContain('Your tests (node) fail with provider elm');
  expect(text).toContain('fails with elm/elm-1, and passes with oak/oak-1');
  expect(await cluster.start(...REPRODUCE)).toMatchObject({ exitCode: 64, all: expect.stringContaining('No test was written') });
});

test('a member that rejects a chat gets a warning, and the tests get the reply of the route', async () => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([{ when: { provider: 'elm', contains: 'as JSON' }, status: 400 }, TITLE]);
  const { exitCode, text } = await cluster.gate('title hello', { ROUTE: 'rotation/turns' });
  expect(exitCode, text).toBe(0);
  expect(text).toContain('explain provider-rejects-calls');
});

test.for([
  ['large', "larger than the relay's limit of 4 MB"],
  ['stranger', 'did not have the token of OPENAI_API_KEY'],
  ['embed', '--may-forward-token'],
] as const)('the test %s has no result although the command exits with 0', async ([name, reason]) => {
  await using cluster = await aCluster(1);
  const { exitCode, text } = await cluster.gate(`hello ${name}`);
  expect(text).toContain('exit code 0');
  expect({ exitCode, text }).toMatchObject({ exitCode: 2, text: expect.stringContaining(reason) });
});

test('a chat that its provider denies never goes through the route, and so locks nothing', async () => {
  await using cluster = await aCluster(3);
  for (const node of cluster.nodes) node.script([{ when: { provider: 'oak', contains: 'as JSON' }, status: 403 }]);
  const { exitCode, text } = await cluster.gate('title');
  expect(exitCode, text).toBe(1);
  expect(text).toContain('this chat could lock oak');
  const headers = { authorization: `Bearer ${cluster.env.OPS_TOKEN}` };
  for (const { url } of cluster.nodes)
    expect(await (await fetch(`${url}/api/v1/providers/health`, { headers })).json()).toMatchObject({ oak: { status: 'ok' } });
});

test('a spare stands in for a route whose first choice rejects its key, as it does for a spec', async () => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([{ when: { provider: 'oak' }, status: 401 }, TITLE]);
  const { exitCode, text } = await cluster.gate('title');
  expect(exitCode, text).toBe(0);
  expect(text).toMatch(/WARNING Provider oak .* 401 .* gave the tests to the spare directly/);
  expect(await cluster.gate('stream')).toMatchObject({ exitCode: 2 });
});

test.for([
  ['its key', { when: { provider: 'oak' }, status: 401 }],
  ['one chat', { when: { provider: 'oak', contains: 'as JSON' }, status: 400 }],
] as const)('if a first choice rejects %s, each of the spares that take turns must pass the tests', async ([, rejection]) => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([rejection, TITLE]);
  expect(await cluster.gate('title', { ROUTE: 'rotation/spares' })).toMatchObject({ exitCode: 0 });
  for (const provider of ['ash', 'elm']) {
    cluster.nodes[0]?.script([rejection, { when: { provider, contains: 'as JSON' }, text: 'Gladly.' }, TITLE]);
    const { exitCode, text } = await cluster.gate('title', { ROUTE: 'rotation/spares' });
    expect({ exitCode, text }).toMatchObject({ exitCode: 1, text: expect.stringContaining(`fails with ${provider}/${provider}-1`) });
  }
});

test('a wrong spare fails the tests also if only a later node needs it', async () => {
  await using cluster = await aCluster(2);
  const wrongSpare = { when: { provider: 'ash', contains: 'as JSON' }, text: 'Gladly.' };
  cluster.nodes[0]?.script([wrongSpare, TITLE]);
  cluster.nodes[1]?.script([{ when: { provider: 'oak', contains: 'as JSON' }, status: 400 }, wrongSpare, TITLE]);
  const { exitCode, text } = await cluster.gate('title', { ROUTE: 'rotation/spares' });
  expect({ exitCode, text }).toMatchObject({ exitCode: 1, text: expect.stringContaining('ash/ash-1') });
});

test('without a global token, the tests of a direct model run on each node, also after a failed chat', async () => {
  await using cluster = await aCluster(2, { hasGlobalToken: false });
  expect(await cluster.gate('title', { ROUTE: 'oak/oak-1' })).toMatchObject({ exitCode: 0 });
  cluster.nodes[0]?.script([{ when: { provider: 'oak' }, status: 500 }]);
  expect(await cluster.gate('title stream', { ROUTE: 'oak/oak-1' })).toMatchObject({ exitCode: 1 });
});

test('a stream has no result while its first choice is down, and a plain chat passes with the spare', async () => {
  await using cluster = await aCluster(1);
  cluster.nodes[0]?.script([{ when: { provider: 'oak' }, status: 500 }, TITLE]);
  expect(await cluster.gate('title')).toMatchObject({ exitCode: 0 });
  expect(await cluster.gate('stream')).toMatchObject({ exitCode: 2, text: expect.stringContaining('has served no stream') });
});

test('a route whose members are unknown gets no chat, and the test has no result', async () => {
  await using cluster = await aCluster(2, { hasGlobalToken: false });
  const { exitCode, text } = await cluster.gate('hello');
  expect({ exitCode, text }).toMatchObject({ exitCode: 2, text: expect.stringContaining('global token') });
  expect(JSON.stringify(cluster.nodes.map((node) => node.requests()))).not.toContain('Say hello');
});

test('--may-forward-token lets an embedding pass', async () => {
  await using cluster = await aCluster(1);
  const { exitCode, text } = await cluster.gate('embed', {}, ['--may-forward-token']);
  expect(exitCode, text).toBe(0);
});

test.for([
  [['gate', '--check', 'same-version', '--', 'node'], 'the filters leave the command after -- out'],
  [['gate', '--skip', 'specs', '--', 'node'], 'the filters leave the command after -- out'],
  [['gate', '--', 'no-such-program'], 'there is no program no-such-program'],
  [['gate', '--', 'KEY=canary', 'node'], 'the word that begins with KEY is no program'],
  [['gate', '--identity', 'ops,app', '--', 'node'], 'add --identity with one of ops, app'],
  [['gate', '--'], 'no command follows --'],
  [['doctor', '--', 'node'], 'doctor takes no command after --'],
] as const)('%j is a usage error before any request', async ([words, reason]) => {
  await using cluster = await aCluster(1);
  expect(await cluster.run(words)).toMatchObject({ exitCode: 64, text: expect.stringContaining(reason) });
  expect(cluster.nodes[0]?.requests()).toEqual([]);
});

test('--plan gives the chats for each chat of the command, and --identity leaves the checks in', async () => {
  await using cluster = await aCluster(3);
  const { text } = await cluster.run(['gate', '--plan', '--allow', 'spends', '--identity', 'app', '--', 'node']);
  expect(text).toContain('Each chat of your tests (node) costs 6 to 12 chats');
  expect(text).toContain('same-version');
});

test.for(['SIGINT', 'SIGKILL', '--timeout'] as const)('%s leaves no process of the command', async (ending) => {
  await using cluster = await aCluster(1);
  const options = ending === '--timeout' ? ['--timeout', '15s'] : [];
  const gate = execa(process.execPath, [TOOL, ...GATE, ...options, '--', ...APPLICATION, 'hang'], {
    cwd: cluster.folder,
    env: cluster.env,
    reject: false,
  });
  const hasStarted = (): boolean => existsSync(join(cluster.folder, 'pids.json')) && cluster.read('pids.json') !== '';
  await expect.poll(hasStarted, { timeout: 120_000 }).toBe(true);
  if (ending !== '--timeout') gate.kill(ending);
  expect((await gate).exitCode).not.toBe(0);
  const pids: readonly number[] = JSON.parse(cluster.read('pids.json'));
  // A container without an init process keeps the zombie of an orphan.
  const isZombie = (pid: number): boolean => /\) Z /.test(attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8'))[1] ?? '');
  const isRunning = (pid: number): boolean => attempt(() => process.kill(pid, 0))[1] === true && !isZombie(pid);
  await expect.poll(() => pids.filter(isRunning), { timeout: 30_000 }).toEqual([]);
});

test('Ctrl-C beside a command still sends each clean-up step of a spec', async () => {
  await using cluster = await aCluster(1);
  const deleted: unknown[] = [];
  const { promise: isReading, resolve } = Promise.withResolvers<void>();
  await using front = createServer((request, response) => {
    const { url = '', method, headers } = request;
    if (!url.includes('/thing')) {
      const forwarded = send(`${cluster.nodes[0]?.url}${url}`, { method, headers }, (reply) =>
        reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
      );
      request.pipe(forwarded.on('error', () => response.destroy()));
      return;
    }
    if (method === 'DELETE') deleted.push(url.split('/')[5]);
    if (method === 'GET') resolve();
    else response.setHeader('content-type', 'application/json').end('{}');
  }).listen(0, '127.0.0.1');
  await once(front, 'listening');
  const file = JSON.parse(cluster.read('aisbf-check.yaml'));
  const spec = {
    ...{ name: 'writes', as: 'app', mayForwardToken: true },
    steps: [{ request: 'POST /api/u/app/thing', json: { id: '{{unique}}' } }, { request: 'GET /api/u/app/thing' }],
    cleanup: ['first', 'second'].map((name) => ({ request: `DELETE /api/u/app/thing/${name}/{{unique}}` })),
  };
  const nodes = [{ id: 'n1', url: `http://127.0.0.1:${(front.address() as AddressInfo).port}` }];
  const identities = [file.identities[0], { ...file.identities[1], harness: true }];
  await cluster.write('aisbf-check.yaml', JSON.stringify({ nodes, identities, convergence: { inProduction: true }, specs: [spec] }));
  const words = [...GATE, '--allow', 'spends,mutates', '--identity', 'ops', '--', ...APPLICATION, 'hello'];
  const gate = execa(process.execPath, [TOOL, ...words], { cwd: cluster.folder, env: cluster.env, all: true, reject: false });
  await Promise.race([isReading, gate]);
  gate.kill('SIGINT');
  const { all } = await gate;
  front.closeAllConnections();
  expect(deleted, all).toEqual(['first', 'second']);
});
