import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Complaint } from '../../packages/aisbf-check/src/cli/doctor/complaint.js';
import { examineCluster } from '../../packages/aisbf-check/src/cli/doctor/examine-cluster.js';
import { readGrants, redisAcl, trafficGrant, writeGrants } from '../../packages/aisbf-check/src/cli/doctor/grants.js';
import { loadCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { contractFor } from '../../packages/aisbf-check/src/contracts/registry.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { makeAccounts, urlsOfThem } from '../runner/support/documented-grants.js';

let lab: Lab;
let folder: string;
beforeAll(async () => {
  lab = await startLab({ nodes: 1, engine: 'native' });
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  await writeFile(join(folder, 'cluster.yaml'), lab.clusterFile);
});
afterAll(async () => {
  await lab?.stop();
  await rm(folder, { recursive: true, force: true });
});

const STORES = ['mysql-account', 'mysql-reads', 'mysql-canary', 'mysql-nodes-account', 'redis-commands'];

async function examined(): Promise<readonly Complaint[]> {
  const cluster = await loadCluster(join(folder, 'cluster.yaml'), { ...lab.env, ...urlsOfThem(lab) });
  return examineCluster(cluster, new AbortController().signal);
}

const told = async (): Promise<readonly Complaint[]> => (await examined()).filter(({ title }) => STORES.includes(title));

const schema = (): string => lab.spec.environments.production.schema;
const by = (all: readonly Complaint[], title: string): Complaint | undefined => all.find((one) => one.title === title);

test('accepts accounts with the documented grants, and the canary test leaves no row', async () => {
  await makeAccounts(lab);
  const before = await lab.mysql.root(`SELECT COUNT(*) AS n FROM ${schema()}.user_api_tokens`);
  expect(await told()).toMatchObject(STORES.map((title) => ({ title, state: 'ok' })));
  expect(await lab.mysql.root(`SELECT COUNT(*) AS n FROM ${schema()}.user_api_tokens`)).toEqual(before);
});

const READER = "'check_reader'@'%'";
const WRITER = "'check_writer'@'%'";

test.each([
  [
    'mysql-reads',
    `REVOKE SELECT (id, name) ON SCHEMA.account_tiers FROM ${READER}`,
    'denies permission',
    /SELECT \(id, name\) ON .*account_tiers/,
  ],
  ['mysql-reads', `REVOKE REFERENCES ON SCHEMA.* FROM ${READER}`, 'denies permission', /GRANT REFERENCES ON/],
  [
    'mysql-canary',
    `REVOKE SELECT (id, username) ON SCHEMA.users FROM ${WRITER}`,
    'denies permission',
    /SELECT \(id, username\) ON .*users/,
  ],
  ['mysql-canary', `REVOKE DELETE ON SCHEMA.user_api_tokens FROM ${WRITER}`, 'DELETE command denied', /DELETE ON .*user_api_tokens/],
  ['mysql-canary', `REVOKE UPDATE (is_active) ON SCHEMA.user_api_tokens FROM ${WRITER}`, 'UPDATE command denied', /UPDATE \(is_active\)/],
])('%s: %s', async (title, statement, words, line) => {
  await makeAccounts(lab);
  await lab.mysql.root(statement.replace('SCHEMA', schema()));
  const all = await told();
  expect(by(all, title)).toMatchObject({ state: 'problem', detail: expect.stringContaining(words) });
  expect(by(all, title)?.copy?.some((one) => line.test(one))).toBe(true);
  // The statements that doctor suggests must fix the problem.
  await lab.mysql.script((by(all, title)?.copy ?? []).join('\n'));
  expect(by(await told(), title)).toMatchObject({ state: 'ok' });
});

test.each(['-scan', '-ttl', '-time'])('redis-commands: %s', async (right) => {
  await makeAccounts(lab);
  await lab.redis.command('ACL', 'SETUSER', 'check_reader', right);
  const all = await told();
  expect(by(all, 'redis-commands')).toMatchObject({ state: 'problem', detail: expect.stringContaining('NOPERM') });
  for (const line of by(all, 'redis-commands')?.copy ?? []) await lab.redis.command(...line.split(' '));
  expect(by(await told(), 'redis-commands')).toMatchObject({ state: 'ok' });
});

test('reports rejected credentials only for the account that they belong to', async () => {
  await makeAccounts(lab);
  await lab.mysql.root(`ALTER USER ${READER} IDENTIFIED BY 'changed'`);
  const all = await told();
  const rejected = expect.stringContaining('MySQL rejects the credentials in mysql.url');
  expect(by(all, 'mysql-account')).toMatchObject({ state: 'problem', detail: rejected });
  expect(by(all, 'mysql-canary')).toMatchObject({ state: 'ok' });
});

test('the suggested grants match docs/reference/grants.md', () => {
  const page = readFileSync(new URL('../../docs/reference/grants.md', import.meta.url), 'utf8').replaceAll(/\s+/g, ' ');
  const contract = contractFor('aisbf-0.99', '0.99.87');
  const reader = [...readGrants(contract, 'aisbf', 'check_reader'), trafficGrant('aisbf', 'check_reader')];
  expect([...reader, ...writeGrants('aisbf', 'check_writer')]).toEqual(page.match(/GRANT [^;]+ TO 'check_(reader|writer)'@'%';/g));
  const commandsIn = (text: string) => /( \+\S+)+/.exec(text)?.[0] ?? expect.unreachable();
  expect(commandsIn(redisAcl('check_reader'))).toBe(commandsIn(page));
});

test('lists routes with recent traffic and no spec, and prints only a hint without the grant', async () => {
  const traffic = async () => by(await examined(), 'traffic');
  await makeAccounts(lab);
  await lab.mysql.root(`INSERT INTO ${schema()}.token_usage (provider_id, model_name, rotation_id, tokens_used, timestamp) VALUES
    ('alpha', 'retired', NULL, 5, NOW() - INTERVAL 8 DAY), ('alpha', 'chat-model', NULL, 5, NOW()), ('alpha', 'chat-model', 'chat-quick', 5, NOW())`);
  await lab.mysql.root(`REVOKE ALL ON ${schema()}.token_usage FROM ${READER}`);
  const hint = await traffic();
  expect(hint).toMatchObject({ state: 'note', detail: expect.stringContaining('optional') });
  await lab.mysql.script((hint?.copy ?? []).join('\n'));
  expect(await traffic()).toMatchObject({
    state: 'note',
    detail: expect.stringMatching(/^no spec covers 1 of 2 routes .* Some calls leave no row/),
    specs: ['- { name: "rotation/chat-quick answers", as: "ops", chat: { model: "rotation/chat-quick", prompt: smoke } } # 1 call'],
  });
});
