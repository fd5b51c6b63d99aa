import { describe, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { loadCluster, type Problem } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { type Received, type Reply, type Respond, runSpecs, startCluster } from './scripted-cluster.js';

const checks = allChecks.filter(({ id }) => id === 'specs' || id === 'consistency');
const LISTING = { data: [{ id: 'a' }, { id: 'b' }], none: [], owner: 'alice' };

const REPLIES: Readonly<Record<string, Reply>> = {
  '/list': { json: LISTING },
  '/u/alice': { json: LISTING },
  '/page': { headers: { 'content-type': 'text/html' }, text: '<html></html>' },
  '/private': { status: 401, json: { detail: 'Not authenticated' } },
  '/broken': { status: 500, json: { detail: 'Internal Server Error' } },
  '/template': { json: { text: 'Hi {{name}} {{username}} {{cachePrefix}}' } },
  '/soft': { json: { error: 'no such thing' } },
};
const healthy = ({ url }: Received): Reply => REPLIES[url] ?? { status: 404, json: { detail: 'Not Found' } };
const except =
  (node: string, reply: Reply): Respond =>
  (request) =>
    request.node === node ? reply : healthy(request);

interface Item {
  readonly request: string;
  readonly as?: string;
  readonly project?: string;
  readonly value?: unknown;
  readonly sql?: string;
  readonly expect?: string;
}

function runItem(item: Item, respond: Respond = healthy, more = '', nodeIds = ['n1', 'n2', 'n3']) {
  const clusterKeys = `consistency: [${JSON.stringify({ id: 'x', ...item })}]\n${more}`;
  return runSpecs('- { name: other, request: GET /list }', respond, { clusterKeys, checks, nodeIds, specs: ['consistency x'] });
}

function runEqualSpec({ project = '@', value, ...step }: Item, respond: Respond = healthy) {
  const expectation = value === undefined ? { sameOnAllNodes: project } : { json: { [project]: { equals: value } } };
  return runSpecs(JSON.stringify([{ name: 'x', ...step, expect: expectation }]), respond, { checks });
}

const textsOf = ({ results, exitCode }: Awaited<ReturnType<typeof runSpecs>>) => ({
  exitCode,
  tests: results.map(({ status, reason }) => `${status}: ${reason}`),
});

describe('an item has the results and the texts of the equal spec', () => {
  test.each<readonly [string, Item, readonly string[]]>([
    ['nodes that agree', { request: 'GET /list' }, []],
    ['a variable', { request: 'GET /u/{{username}}', as: 'alice', project: 'owner', value: '{{username}}' }, []],
    ['no token', { request: 'GET /list', as: 'nobody' }, []],
    ['a wrong value', { request: 'GET /list', project: 'data[].id', value: ['a', 'c'] }, ['not-as-declared']],
    ['a field that is missing', { request: 'GET /list', project: 'nothing' }, ['not-as-declared']],
    ['a misspelt field', { request: 'GET /list', project: 'data[].idd' }, ['spec-fails']],
    ['a misspelt path', { request: 'GET /lsit' }, ['spec-fails']],
    ['a forgotten token', { request: 'GET /private' }, ['spec-fails']],
    ['a page that is no JSON', { request: 'GET /page' }, ['spec-fails']],
    ['an error on every node', { request: 'GET /broken', as: 'ops' }, ['spec-fails']],
    ['an empty list', { request: 'GET /list', project: 'none' }, ['spec-unclear']],
    ['an error in the body', { request: 'GET /soft' }, ['spec-unclear']],
  ])('for %s', async (_, item, findings) => {
    const [ofItem, ofSpec] = await Promise.all([runItem(item), runEqualSpec(item)]);
    expect(textsOf(ofItem)).toEqual(textsOf(ofSpec));
    expect(ofItem.document.findings.map(({ id, fix }) => ({ id, fix }))).toEqual(findings.map((id) => ({ id, fix: null })));
  });

  test.each<readonly [string, Item, Reply, string]>([
    ['differs from the others', { request: 'GET /list', project: 'data[].id' }, { json: { data: [{ id: 'a' }] } }, 'node-config-differs'],
    ['lacks the value', { request: 'GET /list', project: 'owner', value: 'alice' }, { json: { owner: 'bob' } }, 'node-config-differs'],
  ])('for a node that %s, which is named', async (_, item, reply, id) => {
    const [ofItem, ofSpec] = await Promise.all([runItem(item, except('n2', reply)), runEqualSpec(item, except('n2', reply))]);
    expect(textsOf(ofItem)).toEqual(textsOf(ofSpec));
    expect(ofItem.findings).toMatchObject([{ id, suspects: ['n2'] }]);
  });
});

test('a node that returns no JSON does not make its only peer fail', async () => {
  const { results } = await runItem({ request: 'GET /list' }, except('n2', { text: 'busy' }), '', ['n1', 'n2']);
  expect(results.map(({ status, code }) => `${status} ${code}`)).toEqual(['unknown inconclusive', 'fail garbage']);
});

test('a sole node is asked too, with the warning of a spec', async () => {
  const { document } = await runItem({ request: 'GET /list' }, healthy, '', ['n1']);
  expect(document.findings).toMatchObject([{ id: 'spec-unclear', evidence: { facts: [expect.stringContaining('only one node')] } }]);
});

test('{username} with single braces is filled in', async () => {
  expect((await runItem({ request: 'GET /u/{username}', as: 'alice' })).exitCode).toBe(0);
});

test('the finding of a wrong item names it, and can be waived', async () => {
  const waiver = 'waivers: [{ finding: spec-fails, culprits: [consistency x], reason: known, expires: 2999-01-01 }]';
  const { document } = await runItem({ request: 'GET /lsit' }, healthy, waiver);
  expect(document).toMatchObject({ exitCode: 0, findings: [{ title: 'Spec "consistency x" fails', specs: ['consistency x'] }] });
});

test.each<readonly [Item, string]>([
  [{ request: 'GET /u/{username}', as: 'ops' }, '{{username}} needs an identity with a username, and ops has none'],
  [{ request: 'GET /list', as: 'alicia' }, 'no identity has the id "alicia"'],
  [{ request: 'GET /list', project: 'a[' }, 'invalid JMESPath expression: '],
])('%j is refused with the error of a spec', async (item, message) => {
  await expect(runItem(item)).rejects.toThrow(message);
});

test.each<readonly [Item, string, string, string]>([
  [{ request: 'GET /u/{{usrname}}', as: 'alice' }, 'request', 'unknown variable {{usrname}} (did you mean username?)', 'fail'],
  [{ request: 'GET /template', project: 'text', value: 'Hi {{name}} {{username}} {{cachePrefix}}' }, 'value', '{{name}}', 'pass'],
  [{ request: 'GET /template', project: "contains(text, '{{name}}')", value: true }, 'project', '{{name}}', 'pass'],
  [{ request: 'GET /list', sql: 'SELECT 1 FOR UPDATE' }, 'sql', 'remove UPDATE', 'pass'],
  [{ request: 'GET /list', expect: 'rows', sql: 'SELECT 1 LOCK IN SHARE MODE' }, 'sql', 'remove LOCK', 'not-evaluated'],
])('%j, which a released version accepted, loads with a warning at %s', async (item, key, message, status) => {
  const clusterKeys = `consistency: [${JSON.stringify({ id: 'x', ...item })}]`;
  const { cluster, env } = await startCluster('- { name: other, request: GET /list }', healthy, { clusterKeys });
  const warnings: Problem[] = [];
  await loadCluster(cluster, env, undefined, (warning) => warnings.push(warning));
  expect(warnings[0]).toMatchObject({ path: `consistency[0].${key}`, message: expect.stringContaining(message) });
  const { results, exitCode } = await runItem(item);
  expect([results[0]?.status, exitCode === 0]).toEqual([status, status === 'pass']);
});
