import { EventEmitter, once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { type IncomingMessage, request as send } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { parseDocument } from 'yaml';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { httpServer, type TestServer } from '../../runner/support/servers.js';

const root = join(import.meta.dirname, '../../..');
const TOOL = join(root, 'packages/aisbf-check/bin/aisbf-check.js');
const ONLY_SAVE = ['--check', 'config-convergence'];
const DIAGNOSE = [TOOL, 'diagnose', ...ONLY_SAVE];
const WATCH = [TOOL, 'watch', ...ONLY_SAVE];
const FLEET = [TOOL, 'fleet', 'fleet.yaml', ...ONLY_SAVE];
const VITEST = [join(root, 'node_modules/vitest/vitest.mjs'), 'run'];

let lab: Lab;
let proxy: TestServer;
let folder: string;
/** The proxy emits `saved` when the node has stored a rotation, and holds the response back until `release`. */
const saves = new EventEmitter();
/** If set, the proxy responds to every DELETE with this status and does not pass it on. */
let deleteStatus: number | undefined;

const startProxy = (nodeUrl: string): Promise<TestServer> =>
  httpServer((request, response) => {
    const { url = '', method, headers } = request;
    if (method === 'DELETE' && deleteStatus !== undefined) return void response.writeHead(deleteStatus).end('{"success":true}');
    const forwarded = send(new URL(url, nodeUrl), { method, headers }, async (received: IncomingMessage) => {
      const body = await buffer(received);
      const respond = () => response.writeHead(received.statusCode ?? 502, received.headers).end(body);
      if (method === 'POST' && url.endsWith('/rotation')) saves.once('release', respond).emit('saved');
      else respond();
    });
    request.pipe(forwarded.on('error', () => response.destroy()));
  });

beforeAll(async () => {
  lab = await startLab({ nodes: 1, engine: 'native' });
  const { url } = lab.node('aisbf-1');
  proxy = await startProxy(url);
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-interrupts-'));
  await writeFile(
    join(folder, 'aisbf-check.yaml'),
    lab.clusterFile.replace(url, proxy.url).replace('withinSeconds: 5', 'withinSeconds: 1'),
  );
  await writeFile(join(folder, 'fleet.yaml'), 'clusters: [{ file: aisbf-check.yaml }]');
  const suite = "import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests({ checks: ['config-convergence'], run: 'own' });";
  await writeFile(join(folder, 'cluster.test.mjs'), suite);
  // Vitest loads an installed package as it is, and would transform this linked one.
  await writeFile(join(folder, 'vitest.config.mjs'), 'export default { test: { server: { deps: { external: [/dist/] } } } };');
  await mkdir(join(folder, 'node_modules'));
  for (const name of ['aisbf-check', 'vitest']) await symlink(join(root, 'node_modules', name), join(folder, 'node_modules', name));
});
afterAll(async () => {
  await proxy?.[Symbol.asyncDispose]();
  await lab?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});
beforeEach(async () => {
  deleteStatus = undefined;
  saves.removeAllListeners();
  await runSql("DELETE FROM user_rotations WHERE rotation_id LIKE 'aisbf-check-%'");
});

const runSql = (sql: string) => lab.mysql.script(`USE ${lab.spec.environments.production.schema}; ${sql}`);

async function countRotations(): Promise<number> {
  const { schema } = lab.spec.environments.production;
  return (await lab.mysql.root(`SELECT id FROM ${schema}.user_rotations WHERE rotation_id LIKE 'aisbf-check-%'`)).length;
}

/** Starts a command in a process group of its own, and returns while the response to its save is held back. */
async function startUntilSaved(args: readonly string[], program = process.execPath) {
  // A Vitest that is interrupted does not remove its temporary files.
  const env = { ...lab.env, PATH: process.env['PATH'] ?? '', HOME: folder, TMPDIR: join(folder, 'node_modules') };
  const child = execa(program, args, { cwd: folder, env, extendEnv: false, reject: false, detached: true });
  onTestFinished(() => void child.kill('SIGKILL'));
  const endedEarly = child.then(({ stderr }) => Promise.reject(new Error(`The command ended without a save: ${stderr}`)));
  await Promise.race([once(saves, 'saved'), endedEarly]);
  expect(await countRotations()).toBe(1);
  const signalGroup = (signal: NodeJS.Signals): void => void process.kill(-Number(child.pid), signal);
  return { child, signalGroup };
}

async function expectStatementRemovesRow(stderr: string): Promise<void> {
  const [, statement = ''] = /^Failed to clean up a test row in user_rotations .*Please run:\n(.*)$/m.exec(stderr) ?? [];
  expect(await countRotations()).toBe(1);
  expect(statement).toMatch(/^DELETE FROM user_rotations /);
  await runSql(statement);
  expect(await countRotations()).toBe(0);
}

test.each([
  ['diagnose', ['SIGINT', 'SIGTERM'], DIAGNOSE],
  ['watch', ['SIGHUP'], WATCH],
  ['fleet', ['SIGTERM'], FLEET],
] as const)('%s removes its rotation after %j during the save', async (_, signals, args) => {
  const { child, signalGroup } = await startUntilSaved(args);
  for (const signal of signals) signalGroup(signal);
  for await (const line of child.iterable({ from: 'stderr' })) if (line.includes('cleaning up')) saves.emit('release');
  const { exitCode, stderr } = await child;
  expect(await countRotations()).toBe(0);
  expect(stderr).not.toContain('Failed');
  expect(exitCode).toBe(2);
});

test('a run cleans up after its terminal was closed, and keeps its own exit code', async () => {
  const command = `trap : HUP; "${process.execPath}" "${DIAGNOSE.join('" "')}" --record closed.ndjson >/dev/null; echo $? >exit-code`;
  // The outer shell leads the session. When it ends with the terminal, the kernel sends SIGHUP to the others.
  await writeFile(join(folder, 'run.sh'), command);
  const { child } = await startUntilSaved(['-qfc', 'sh run.sh; exit', '/dev/null'], 'script');
  child.kill('SIGKILL');
  await child;
  saves.emit('release');
  await expect.poll(() => readFile(join(folder, 'exit-code'), 'utf8')).toMatch(/^[02]\n$/);
  expect(await countRotations()).toBe(0);
});

test('a run cleans up after its stdout and stderr were closed', async () => {
  const { child, signalGroup } = await startUntilSaved(DIAGNOSE);
  child.stdout.destroy();
  child.stderr.destroy();
  signalGroup('SIGINT');
  saves.emit('release');
  await child;
  expect(await countRotations()).toBe(0);
});

test.each([
  ['the process group', true],
  ['Vitest alone', false],
])('a Vitest worker removes its rotation after a signal to %s', async (_, isToGroup) => {
  const { child, signalGroup } = await startUntilSaved(VITEST);
  if (isToGroup) signalGroup('SIGINT');
  else child.kill('SIGTERM');
  await child;
  saves.emit('release');
  await expect.poll(countRotations).toBe(0);
});

test.each([
  ['diagnose', DIAGNOSE],
  ['fleet', FLEET],
])('a forced exit of %s prints the statement that removes the rotation', async (_, args) => {
  deleteStatus = 503;
  const { child } = await startUntilSaved(args);
  await expect.poll(() => child.kill('SIGINT')).toBe(false);
  const { exitCode, stderr } = await child;
  saves.emit('release');
  expect(exitCode).toBe(130);
  await expectStatementRemovesRow(stderr);
});

test.each([
  ['is rejected', 503],
  ['is confirmed but has no effect', 200],
])('a removal that %s is reported with its statement, also with --json', async (_, status) => {
  deleteStatus = status;
  const { child } = await startUntilSaved([...DIAGNOSE, '--json']);
  saves.emit('release');
  await expectStatementRemovesRow((await child).stderr);
});

test('a rotation is removed through another node if its node is gone after the save', async () => {
  const { url } = lab.node('aisbf-1');
  await using mortal = await startProxy(url);
  const clusterFile = parseDocument(lab.clusterFile.replace(url, mortal.url));
  clusterFile.addIn(['nodes'], { id: 'aisbf-2', url });
  await writeFile(join(folder, 'two-nodes.yaml'), String(clusterFile));
  const { child } = await startUntilSaved([...DIAGNOSE, '--cluster', 'two-nodes.yaml']);
  for (const { socket } of mortal.requests) socket.destroy();
  deleteStatus = 502;
  expect((await child).stderr).not.toContain('Failed to clean up');
  expect(await countRotations()).toBe(0);
});
