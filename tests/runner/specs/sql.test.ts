import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Stores, startStores } from '../support/stores.js';
import { runSpecs } from './scripted-cluster.js';

const TOKEN = 'MadeUpTokenOfAlice0123456789';

let stores: Stores;
beforeAll(async () => {
  stores = await startStores();
  await stores.mariadb.script(`
    CREATE TABLE shop.users (id INT, name TEXT, price DECIMAL(6,2), active BOOLEAN, flag BIT, settings JSON, token TEXT);
    INSERT INTO shop.users VALUES (1, 'alice', 5.50, 1, 1, '{"tags":["a"],"on":true}', '${TOKEN}'), (2, 'bob', 7, 0, 0, NULL, NULL)`);
});
afterAll(() => stores?.[Symbol.asyncDispose]());

const CAPTURED = { yes: true, ids: [1, 2], none: [], name: 'alice' };

function runStatement(step: object) {
  const capture = Object.fromEntries(Object.keys(CAPTURED).map((name) => [name, name]));
  return runSpecs(JSON.stringify([{ name: 's', steps: [{ request: 'GET /x', capture }, step] }]), () => ({ json: CAPTURED }), {
    nodeIds: ['n1'],
    clusterKeys: `mysql: { url: "\${MYSQL}" }`,
    env: { MYSQL: stores.mysqlTarget.url.reveal() },
  });
}

test.each([
  ['SELECT SUM(id) v FROM users', { max: 1000 }, 'pass'],
  ['SELECT SUM(id - id) v FROM users', { not: 0 }, 'fail'],
  ['SELECT price v FROM users', 5.5, 'pass'],
  ['SELECT price v FROM users', '5.50', 'pass'],
  ['SELECT price v FROM users', { matches: '50$' }, 'pass'],
  ['SELECT active v FROM users', 1, 'pass'],
  ['SELECT active v FROM users', true, 'pass'],
  ['SELECT active v FROM users', { not: true }, 'fail'],
  ['SELECT flag v FROM users', 1, 'pass'],
  ['SELECT settings v FROM users', { equals: { tags: ['a'], on: true } }, 'pass'],
  ['SELECT id v FROM users WHERE active = {{yes}}', 1, 'pass'],
  ['SELECT COUNT(*) v FROM users WHERE id IN ({{ids}}) AND id IN {{ids}} AND id NOT IN ({{none}})', 2, 'pass'],
  ['SELECT JSON_LENGTH({{ids}}) v', 2, 'pass'],
  ["SELECT id v FROM users -- the user's row?\nWHERE name = '{{name}}'", 1, 'pass'],
  ["/* it's; {{name}} */ SELECT id v, 'a;?' `it's?` FROM users # \"\nWHERE name = {{name}}", 1, 'pass'],
  [String.raw`SELECT '{{name}}\n' v`, 'alice\n', 'pass'],
])('%s with %j: %s', async (sql, matcher, status) => {
  const { results } = await runStatement({ sql, expect: { json: { '[0].v': matcher } } });
  expect(results).toMatchObject([{ status }]);
});

test.each([
  'SELECT MAX(token) FROM users',
  'SELECT u.`token` AS name FROM users u',
  "SELECT CONCAT(name, ' ', token) t FROM users",
  'SELECT * FROM (SELECT token t FROM users) d',
  'SELECT name FROM users UNION SELECT token FROM users',
  'SELECT JSON_ARRAYAGG(token) FROM users',
])('no output has the token of %s', async (sql) => {
  const { document, view, exitCode } = await runStatement({ sql, expect: { rows: 0 } });
  expect(exitCode).toBe(1);
  expect(JSON.stringify([document, view.record])).not.toContain(TOKEN);
});

test('a plain column beside a token stays readable', async () => {
  const { results } = await runStatement({ sql: 'SELECT name, token FROM users', expect: { rows: 0 } });
  expect(results[0]?.reason).toContain('alice');
});

test('the server stops a statement at its timeoutMs, and the spec fails', async () => {
  const sql = 'SELECT COUNT(*) FROM seq_1_to_100000 a, seq_1_to_100000 b WHERE a.seq + b.seq = 7';
  const { results, findings } = await runStatement({ sql, timeoutMs: 200 });
  expect(results).toMatchObject([{ status: 'fail', reason: 'expected rows, got none in time (timeoutMs of the spec: 200)' }]);
  expect(findings).toMatchObject([{ id: 'spec-fails' }]);
  const running = "SELECT id FROM information_schema.processlist WHERE info LIKE 'SELECT COUNT%'";
  expect((await runStatement({ sql: running, within: '20s', expect: { rows: 0 } })).results).toMatchObject([{ status: 'pass' }]);
});
