import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { runAndReplay } from '../support/live-and-replay.js';

let lab: Lab;
let folder: string;
let users: string;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native' });
  users = `${lab.spec.environments.production.schema}.users`;
  await lab.mysql.script(`CREATE USER narrow IDENTIFIED BY 'made-up-narrow'; GRANT SELECT (id, username) ON ${users} TO narrow`);
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  await writeFile(join(folder, 'a.yaml'), '- { name: statistics, as: desk, request: GET /dashboard/response-cache/stats }');
});
afterEach(() => lab.mysql.script(`DELETE FROM ${users} WHERE created_by IS NULL; UPDATE ${users} SET email_verified = 1`));
afterAll(async () => {
  await lab?.stop();
  await rm(folder, { recursive: true, force: true });
});

const PASSWORD = 'made-up-password';
const DESK = { id: 'desk', kind: 'dashboard', username: 'desk', password: `\${PASSWORD}` };

const addUser = (username: string, hoursOld: number, isVerified: boolean) =>
  lab.mysql.root(
    `INSERT INTO ${users} (username, password_hash, email_verified, tier_id, created_at) VALUES (?, SHA2(?, 256), ?, NULL, NOW() - INTERVAL ${hoursOld} HOUR)`,
    [username, PASSWORD, Number(isVerified)],
  );

/** Runs the checks that log in, and asserts that the run deleted nobody but the passer-by. */
async function run(keys: object, checkIds = ['dashboard-session', 'specs']) {
  const { host, port } = lab.mysql.endpoint;
  const NARROW = `mysql://narrow:made-up-narrow@${host}:${port}/${lab.spec.environments.production.schema}`;
  const file = join(folder, 'cluster.yaml');
  const { nodes, entry } = parse(lab.clusterFile);
  await writeFile(file, JSON.stringify({ nodes, entry, identities: [DESK], specs: ['a.yaml'], limits: { observeMs: 0 }, ...keys }));
  const listUsers = () => lab.mysql.root(`SELECT id FROM ${users} WHERE username <> 'passer-by'`);
  const before = await listUsers();
  const checks = allChecks.filter(({ id }) => checkIds.includes(id));
  const { view, document } = await runAndReplay({ cluster: file, env: { ...lab.env, PASSWORD, NARROW }, checks });
  expect(await listUsers()).toEqual(before);
  const logins = view.record.observations.filter(({ question }) => question.kind === 'http' && question.path === '/dashboard/login');
  return {
    hasLoggedIn: logins.length > 0,
    warns: document.findings.some(({ id, checks }) => id === 'coverage-too-small' && checks.length > 0),
    exitCode: document.exitCode,
    notTested: document.coverage?.notCovered.find(({ area }) => area === 'dashboard logins')?.sentence,
    reasons: [...new Set(view.cases.map(({ result }) => result.reason))],
  };
}

const mysql = { url: `\${AISBF_MYSQL_URL}` };
const narrow = { url: `\${NARROW}` };
const noLogin = (words: string) => ({ hasLoggedIn: false, warns: true, exitCode: 2, reasons: [expect.stringContaining(words)] });
const PASSED = { hasLoggedIn: true, warns: false, exitCode: 0 };

it.for([{ allow: [] }, { allow: ['mutates', 'harm'] }])('an unverified account of 2 days gets no login with $allow', async ({ allow }) => {
  await addUser('desk', 48, false);
  expect(await run({ mysql, allow })).toEqual(noLogin('unverified user desk'));
});

it("somebody else's stale sign-up stops a login, unless harm is allowed", async () => {
  await addUser('desk', 48, true);
  await addUser('passer-by', 15 * 24, false);
  const skipped = await run({ mysql, allow: ['mutates'] }, ['dashboard-session', 'specs', 'node-models']);
  expect(skipped).toMatchObject({ hasLoggedIn: false, exitCode: 0, notTested: expect.stringMatching(/users holds 1.*--allow harm/) });
  expect(await run({ mysql, allow: ['harm'] })).toMatchObject(PASSED);
});

it('no account logs in while AISBF would delete the stale sign-up of another declared user', async () => {
  await addUser('desk', 48, true);
  await addUser('customer', 15 * 24, false);
  const customer = { id: 'customer', kind: 'user', username: 'customer', token: `\${AISBF_TOKEN_ALICE}` };
  expect(await run({ mysql, identities: [DESK, customer], allow: ['harm'] })).toEqual(noLogin('the cluster file declares 1'));
});

it('a skipped login is a warning, unless a spec or a required check needs it', async () => {
  await addUser('desk', 48, false);
  const checks = ['dashboard-session', 'specs', 'node-models'];
  expect(await run({ mysql, specs: [] }, checks)).toMatchObject({ hasLoggedIn: false, warns: true, exitCode: 0 });
  expect(await run({ mysql }, checks)).toMatchObject({ exitCode: 2 });
  expect(await run({ mysql, specs: [], require: ['dashboard-session'] }, checks)).toMatchObject({ exitCode: 2 });
});

it('the unverified test user saves nothing on the dashboard', async () => {
  await lab.mysql.root(`UPDATE ${users} SET email_verified = 0, created_at = NOW() - INTERVAL 2 DAY`);
  expect(await run({ ...parse(lab.clusterFile), specs: [] }, ['config-convergence'])).toEqual(noLogin('unverified user'));
});

it.for([
  ['a verified account', 48, true],
  ['a new account', 1, false],
] as const)('%s logs in, beside an unverified one that no login of ours deletes', async ([, hoursOld, isVerified]) => {
  await addUser('desk', hoursOld, isVerified);
  await addUser('customer', 48, false);
  expect(await run({ mysql })).toMatchObject(PASSED);
});

it.for([
  ['declare mysql', {}],
  ['grant mysql.url SELECT (email_verified', { mysql: narrow }],
] as const)('if MySQL cannot tell, a login needs harm, or: %s', async ([remedy, keys]) => {
  await addUser('desk', 48, true);
  expect(await run({ ...keys, allow: ['mutates'] })).toEqual({ ...noLogin(remedy), notTested: expect.stringContaining(remedy) });
  expect(await run(keys, ['dashboard-session', 'specs', 'node-models'])).toMatchObject({ hasLoggedIn: false, exitCode: 0 });
  expect(await run({ ...keys, allow: ['harm'] })).toMatchObject(PASSED);
});

it('the admin account of aisbf.json needs the grant too, because its login deletes sign-ups', async () => {
  const [admin] = parse(lab.clusterFile).identities.filter(({ kind }: { kind: string }) => kind === 'dashboard');
  expect(await run({ mysql: narrow, identities: [{ ...admin, id: 'desk' }] })).toMatchObject(noLogin('grant mysql.url'));
});
