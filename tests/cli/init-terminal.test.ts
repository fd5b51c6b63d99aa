import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CLOSED_URL } from '../support/closed-url.js';
import { aWorkspace } from './command-line.js';
import { inTerminal } from './terminal.js';
import { startTinyNode, TINY_TOKEN } from './tiny-node.js';

const ENTER = '\r';
/** Erases the line. */
const CTRL_U = '\x15';
const CTRL_C = '\x03';

test('writes and checks a cluster file in a terminal, and lets the user correct an invalid answer', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode();
  const terminal = inTerminal(place.folder, { AISBF_CHECK_TOKEN: TINY_TOKEN }, ['init'], 'results');
  await terminal.until('Addresses of the nodes');
  terminal.press(`${one.url} ftp://two${ENTER}`);
  await terminal.until('the scheme must be http or https, not ftp');
  terminal.press(`${CTRL_U}${one.url} ${two.url}${ENTER}`);
  await terminal.until(`${two.url}: AISBF node`);
  await terminal.until('Address of the load balancer');
  terminal.press(ENTER);
  await terminal.until('Node ids');
  terminal.press(ENTER);
  await terminal.until('Name of the cluster');
  terminal.press(ENTER);
  await terminal.until('with a global token');
  terminal.press(ENTER);
  await terminal.until('accepted by 2 of 2 nodes');
  await terminal.until('Name of a user');
  terminal.press(ENTER);
  await terminal.until('MySQL URL');
  terminal.press(ENTER);
  await terminal.until('Redis URL');
  terminal.press(ENTER);
  await terminal.until('Routes that your apps call');
  await terminal.until('p/m');
  terminal.press(ENTER);
  await terminal.until('Chats a minute');
  terminal.press(ENTER);
  await terminal.until('Wrote aisbf-check.yaml');
  expect(await terminal.ended).toBe(0);
  const file = readFileSync(join(place.folder, 'aisbf-check.yaml'), 'utf8');
  expect(file).toContain(`{ id: "n2", url: "${two.url}" }`);
  expect(file).toContain('{ id: "p/m", model: "p/m", identities: ["ops"] }');
  expect(file).not.toContain(TINY_TOKEN);
  // The dialog must not go to stdout, which has only the results of doctor.
  const results = readFileSync(join(place.folder, 'results'), 'utf8');
  expect(results).toMatch(/✓ token of ops +accepted by 2 of 2 nodes/);
  expect(results).not.toContain('Addresses of the nodes');
});

test('Ctrl-C saves the answers in a partial cluster file, and the next dialog resumes from it', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  const terminal = inTerminal(place.folder, {}, ['init', 'shop.yaml'], 'results');
  await terminal.until('Addresses of the nodes');
  terminal.press(`north=${one.url}${ENTER}`);
  await terminal.until('Address of the load balancer');
  terminal.press(CTRL_C);
  await terminal.until('shop.partial.yaml');
  expect(await terminal.ended).toBe(130);
  expect(existsSync(join(place.folder, 'shop.yaml'))).toBe(false);
  expect(readFileSync(join(place.folder, 'shop.partial.yaml'), 'utf8')).toContain(`{ id: "north", url: "${one.url}" }`);
  const again = inTerminal(place.folder, {}, ['init', 'shop.yaml'], 'results');
  await again.until('shop.partial.yaml has the values');
  await again.until(`north=${one.url}`);
  again.press(ENTER);
  for (const request of ['load balancer', 'Name of the cluster', 'global token']) {
    await again.until(request);
    again.press(ENTER);
  }
  await again.until('Continue without a global token?');
  again.press('y');
  for (const request of ['Name of a user', 'MySQL URL', 'Redis URL']) {
    await again.until(request);
    again.press(ENTER);
  }
  await again.until('Wrote shop.yaml');
  expect(await again.ended).toBe(0);
  expect(existsSync(join(place.folder, 'shop.partial.yaml'))).toBe(false);
});

test('Ctrl-C during discovery saves the answers too', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode({ silentOn: '/' });
  const terminal = inTerminal(place.folder, {}, ['init'], 'results');
  await terminal.until('Addresses of the nodes');
  terminal.press(`${one.url}${ENTER}`);
  await terminal.until('Looking at 1 node');
  terminal.press(CTRL_C);
  expect(await terminal.ended).toBe(130);
  expect(readFileSync(join(place.folder, 'aisbf-check.partial.yaml'), 'utf8')).toContain(one.url);
});

test('without prompts, an unreachable node stays in the file and the exit code is that of doctor', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  const env = { OPS: TINY_TOKEN };
  const ran = await place.runWith(env, 'init', '--from', one.url, CLOSED_URL, '--token-env', 'OPS');
  expect(ran.exitCode).toBe(1);
  expect(ran.stderr).toContain(`✗ node ${CLOSED_URL}: connection refused`);
  expect(ran.stderr).toMatch(/– The file has no user\. .+--user NAME/);
  expect(ran.stdout).toMatch(/✗ node n2/);
  expect(readFileSync(join(place.folder, 'aisbf-check.yaml'), 'utf8')).toContain(CLOSED_URL);
});

test("without prompts, an app user's routes are read only with --list-user-routes", async () => {
  await using place = await aWorkspace();
  const user = { name: 'alice', token: 'tiny-user-token-51c8' };
  await using one = await startTinyNode({ user });
  const env = { OPS: TINY_TOKEN, ALICE: user.token };
  const words = ['init', '--force', '--from', one.url, '--token-env', 'OPS', '--user', 'alice', '--user-token-env', 'ALICE'];
  const ran = await place.runWith(env, ...words);
  expect(ran).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('--list-user-routes') });
  expect(new Set(one.requests.filter((line) => line.includes('/api/u/alice/')))).toEqual(
    new Set(['GET /api/u/alice/none/models', 'POST /api/u/alice/chat/completions']),
  );
  const allowed = await place.runWith(env, ...words, '--list-user-routes');
  expect(allowed.stderr).toContain('user "alice" has the role admin, and owns "user-provider/home", "user-rotation/mine"');
  expect(one.requests).toContain('GET /api/u/alice/rotations');
});

test.each([
  [['--from', 'http://a.test', '--token-env', 'NOT_SET'], '$NOT_SET is not set'],
  [['--from', 'a.test:80'], 'http://a.test:80'],
  [['--from', 'http://a.test', '--user', 'alice'], '--user-token-env'],
  [['--from', 'http://a.test', 'out.yaml'], 'init out.yaml --from'],
  [['--entry', 'http://a.test'], '--from URL'],
])('rejects invalid options before any request is sent: %j', async (words, why) => {
  await using place = await aWorkspace();
  const ran = await place.run('init', ...words);
  expect(ran).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining(why) });
  expect(ran.stderr).toMatch(/^Failed to .+ Please /);
});

test("the playbook's four inputs, given as options, produce a valid cluster file", async () => {
  await using place = await aWorkspace();
  const user = { name: 'alice', token: 'tiny-user-token-51c8' };
  await using one = await startTinyNode({ user });
  const routes = ['autoselect/chat-default', 'rotation/support-private-rotation', 'autoselect/coding-default'];
  const words = ['--user', 'alice', '--user-token-env', 'ALICE', '--routes', routes.join(',')];
  const ran = await place.runWith({ ALICE: user.token }, 'init', '--from', one.url, ...words);
  expect(ran.stderr).toContain('Wrote aisbf-check.yaml');
  const plan = await place.runWith({ ALICE: user.token }, 'diagnose', '--plan', '--allow', 'spends', '--json');
  expect(plan.exitCode).toBe(0);
  for (const route of routes) expect(decodeURIComponent(plan.stdout)).toContain(`route-matrix/n1/alice/${route}/direct`);
});
