import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { omit, pick } from 'es-toolkit';
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { sharedDatabase } from '../../packages/aisbf-check/src/checks/verify/shared-database/check.js';
import { headlineOf } from '../../packages/aisbf-check/src/report/headline.js';
import type { RunChecksOptions } from '../../packages/aisbf-check/src/run/run-checks.js';
import { runSpecs } from '../../packages/aisbf-check/src/vitest/plugin/spec-run.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { startMariadb } from '../../packages/lab/src/components/stores/mariadb.js';
import { startReplication } from '../../packages/lab/src/faults/catalogue/node-on-lagging-replica.js';
import type { AisbfJson } from '../../packages/lab/src/generated-files/node-files.js';
import type { LabNode } from '../../packages/lab/src/model/lab-parts.js';
import { send } from '../../packages/lab/src/support/send.js';
import { runAndReplay } from '../support/live-and-replay.js';
import { SPELLINGS, spelledWith, suspectsIn } from './spellings.js';

const lab = await startLab({ engine: 'native', identities: ['ops', 'admin', 'probe'], routes: ['support-private', 'direct-beta'] });
afterAll(() => lab.stop());
afterEach(() => lab.revert());

const cluster = join(lab.internals.watchdog.dir, 'specs-alone.yaml');

function gate(clusterFile: string, options: RunChecksOptions = {}) {
  writeFileSync(cluster, clusterFile);
  return runAndReplay({ cluster, env: lab.env, quick: true, allow: ['spends'], ...options });
}

const README = readFileSync(join(import.meta.dirname, '../../README.md'), 'utf8');
const readmeBlock = (name: string) => parse(README.split(`\`\`\`yaml\n# ${name}\n`)[1]?.split('```')[0] ?? '');

const { identities: BOTH_TOKENS } = readmeBlock('aisbf-check.yaml');
const USER_TOKEN_ONLY = BOTH_TOKENS.filter(({ kind }: { kind?: string }) => kind !== 'global');

/**
 * README's cluster file and spec, with the lab's addresses and the stores that README tells the reader to add. By default it lacks the
 * global token, because the same faults must be found without one.
 */
function readmeFile(keys: object = {}): string {
  const { mysql, redis } = parse(lab.clusterFile);
  return JSON.stringify({
    ...readmeBlock('aisbf-check.yaml'),
    nodes: lab.nodes.map(({ url }) => url),
    identities: USER_TOKEN_ONLY,
    specs: readmeBlock('specs/support-bot.yaml'),
    mysql: pick(mysql, ['url']),
    redis: pick(redis, ['url', 'cachePrefix', 'responsePrefix']),
    ...keys,
  }).replaceAll(/\b(ADMIN|OPS)_TOKEN/g, 'AISBF_TOKEN_$1');
}

await lab.upstreams.script([{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order' } }]);

const NO_PREVENTION = 'cannot prevent a cooldown of the providers behind autoselect/coding-default: add a global token';
const UNKNOWN_TURNS = 'it is unknown whether members of autoselect/coding-default take turns: only a global token can list them';

/** Without a global token, each node gets the spec three times, to meet members that may take turns. */
const CHATS_OF_SPEC = 3 * 3;

describe("README's file on a healthy cluster", () => {
  const { neighbours } = parse(lab.clusterFile);
  const prefixes = { neighbours: [pick(neighbours[0], ['name', 'cachePrefix', 'responsePrefix'])] };

  test("proves both stores, and never sends the spec's text without a marker", async () => {
    const { document, view } = await gate(readmeFile(prefixes));
    expect(document).toMatchObject({ exitCode: 0, findings: [] });
    expect(document.checks.find(({ id }) => id === 'shared-cache')?.cells.pass).toBe(6);
    const sent = (text: string) =>
      view.record.observations.filter(({ question, outcome }) => outcome.kind !== 'withheld' && JSON.stringify(question).includes(text));
    expect([sent('order 4711?').length, sent('order 4711?"').length]).toEqual([CHATS_OF_SPEC, 0]);
    const ofNodes = view.cases.filter(({ test }) => test.check === 'shared-database' && test.node !== undefined);
    expect(ofNodes.map(({ result }) => result.status)).toEqual(['pass', 'pass', 'pass']);
  });

  test.each([
    ['without a global token', USER_TOKEN_ONLY, ['spends'], [NO_PREVENTION, UNKNOWN_TURNS]],
    ['with a global token', BOTH_TOKENS, ['spends'], []],
    ['without chats', USER_TOKEN_ONLY, [], []],
  ] as const)('says whether it can prevent a cooldown, %s', async (_, identities, allow, remarks) => {
    const { document } = await gate(readmeFile({ ...prefixes, identities, require: undefined }), { allow });
    expect([document.exitCode, document.remarks ?? []]).toEqual([0, remarks]);
  });

  test('passes with a budget for the spec alone, and says what that left out', async () => {
    const { document } = await gate(readmeFile({ ...prefixes, budget: { completions: CHATS_OF_SPEC } }));
    expect(document).toMatchObject({ exitCode: 0, tests: { declared: { passed: 3 } } });
    expect(headlineOf(document)?.text).toContain('This run did not verify that the nodes use Redis, because the budget is too small');
  });

  test('is inconclusive with that budget if the cache is required', async () => {
    const { document } = await gate(readmeFile({ ...prefixes, budget: { completions: CHATS_OF_SPEC }, require: ['shared-cache'] }));
    expect(document.exitCode).toBe(2);
  });

  test('does not say PASS if the spec was skipped', async () => {
    const { document } = await gate(readmeFile({ ...prefixes, require: undefined }), { allow: [] });
    expect(document.exitCode).toBe(0);
    expect(headlineOf(document)).toEqual({ word: 'WARN', text: expect.stringMatching(/^None of your declared tests passed\./) });
    expect(headlineOf(document)?.text).toContain(
      'This run did not verify that the nodes use Redis, because that requires a chat; add --allow spends.',
    );
  });
});

const SYMPTOMS = [
  ['every other request fails', 'node-errors', { on: 'aisbf-2' }, /node-2 .*every chat fails/],
  ['a dashboard change is not visible', 'node-on-other-database-server', { on: 'aisbf-2' }, /node-2 uses a copy/],
  ['the cache returns data of another environment', 'shared-prefix', {}, /staging .*prefix/i],
  ['a token works on one endpoint but not another', 'token-scope-mcp', { on: 'admin' }, /admin.*scope|scope.*admin/],
] as const;

describe.each([
  ["README's file", BOTH_TOKENS],
  ["README's file without its global token", USER_TOKEN_ONLY],
])('with %s', (_, identities) => {
  test.each(SYMPTOMS)('the plugin finds that %s', async (_symptom, fault, target, title) => {
    await lab.inject(fault, target);
    for (const [name, value] of Object.entries(lab.env)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    writeFileSync(cluster, readmeFile({ ...pick(parse(lab.clusterFile), ['neighbours']), identities }));
    const { testsOf, notices } = await runSpecs(
      {
        options: { cluster, allow: ['spends'], checks: 'all', quick: true },
        files: [{ file: cluster, namePattern: undefined }],
        sessionFolder: mkdtempSync(`${cluster}-session-`),
        withAllure: false,
        isWatching: false,
      },
      new AbortController().signal,
    );
    const failed = testsOf(cluster).findings.filter(({ outcome }) => outcome.state === 'failed');
    expect(failed.map(({ name }) => name)).toEqual([expect.stringMatching(title)]);
    // The nodes reject a token without the scope, so no chat of it reaches a provider.
    expect(notices.includes(`Note: ${NO_PREVENTION}.`)).toBe(identities === USER_TOKEN_ONLY && fault !== 'token-scope-mcp');
  });
});

const summaryOf = ({ document }: Awaited<ReturnType<typeof gate>>) =>
  document.findings.map(({ severity, title }) => `${severity}: ${title}`);
const reference = (variable: string): string => `\${${variable}}`;
const withNeighbour = (keys: object = {}) => readmeFile({ ...pick(parse(lab.clusterFile), ['neighbours']), ...keys });
const { schema, cachePrefix, responsePrefix } = lab.spec.environments.production;

/** Restarts nodes with other cache settings, until the test ends. */
async function configure(
  nodes: readonly LabNode[],
  cache: Partial<AisbfJson['cache']>,
  responses: Partial<AisbfJson['response_cache']> = {},
) {
  const restart = () => Promise.all(nodes.map((node) => node.restart()));
  for (const { setup } of nodes)
    setup.put('test', ({ aisbf, ...files }) => ({
      ...files,
      aisbf: { ...aisbf, cache: { ...aisbf.cache, ...cache }, response_cache: { ...aisbf.response_cache, ...responses } },
    }));
  onTestFinished(async () => {
    for (const { setup } of nodes) setup.drop('test');
    await restart();
  });
  await restart();
}

describe('a dashboard change', () => {
  // The spare of this route cannot call tools, so README's spec would fail without beta.
  const specs = [{ name: 'the bot responds', as: 'admin', chat: { model: 'autoselect/coding-default', prompt: 'ping' } }];

  /** Writes what the dashboard of a node with the shared cache writes. */
  async function disableBeta() {
    const key = `${cachePrefix}aisbf:provider_manual_disabled:global:beta`;
    await lab.mysql.root(`INSERT INTO ${schema}.provider_manual_disabled (user_id, provider_id) VALUES (NULL, 'beta')`);
    await lab.redis.command('DEL', key);
    onTestFinished(async () => {
      await lab.mysql.root(`DELETE FROM ${schema}.provider_manual_disabled`);
      await lab.redis.command('DEL', key);
    });
  }

  test('is at risk if no node shares provider state, and is lost on the nodes that have cached the old state', async () => {
    await configure(lab.nodes, { type: 'sqlite' });
    await lab.redis.command('FLUSHDB');
    expect(summaryOf(await gate(withNeighbour()))).toEqual(['warning: No node keeps provider state in the declared Redis']);
    await disableBeta();
    await lab.node('aisbf-1').restart();
    const identities = parse(lab.clusterFile).identities.filter(({ id }: { id: string }) => id === 'ops' || id === 'admin');
    for (const keys of [{}, { identities }])
      expect(summaryOf(await gate(withNeighbour({ specs, ...keys })))).toEqual([
        'error: node-2 and node-3 ignore that provider beta is disabled',
      ]);
  });

  test('that every node obeys is no finding', async () => {
    await disableBeta();
    expect(summaryOf(await gate(withNeighbour({ specs })))).toEqual([]);
  });

  test('is lost if the balancer sends the dashboard to an instance with another database', async () => {
    const balancer = createServer((incoming, outgoing) => {
      const { url = '', method, headers } = incoming;
      const upstream = url.startsWith('/dashboard') ? lab.staging : lab.node('aisbf-1');
      // It also loses the cookies, which only a login through it shows.
      incoming.pipe(
        request(upstream.url + url, { method, headers }, (got) =>
          got.pipe(outgoing.writeHead(got.statusCode ?? 502, omit(got.headers, ['set-cookie']))),
        ),
      );
    });
    await once(balancer.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void balancer.close().closeAllConnections());
    const entry = { url: `http://127.0.0.1:${z.object({ port: z.number() }).parse(balancer.address()).port}` };
    const desk = parse(lab.clusterFile).identities.find(({ kind }: { kind: string }) => kind === 'dashboard');
    const identities = [{ username: 'admin', token: reference('AISBF_TOKEN_ADMIN') }, desk];
    const run = await gate(withNeighbour({ entry, identities, require: ['specs', 'dashboard-session'] }));
    expect(summaryOf(run)).toEqual(['error: The dashboard behind the balancer does not use the shared database']);
    expect(run.view.cases.find(({ test }) => test.part === 'browser')?.result.status).toBe('fail');
  });

  test("is shared with a neighbour whose probe leads to a node on our database, and not with staging's on the same server", async () => {
    const [staging] = parse(lab.clusterFile).neighbours;
    const neighbours = [
      staging,
      { name: 'green', probe: { ...staging.probe, url: lab.nodes[0]?.url, identity: { ...staging.probe.identity, id: 'green' } } },
    ];
    const run = await gate(readmeFile({ neighbours }), { checks: [sharedDatabase] });
    expect(summaryOf(run)).toEqual(['warning: Environment green writes to our database']);
    expect(run.view.cases.find(({ test }) => test.part === 'neighbour-staging')?.result.status).toBe('pass');
    expect(run.document.exitCode).toBe(0);
  });

  test('is proven by a usage row if the account may not read the request log', async () => {
    const tables = await lab.mysql.root('SELECT table_name AS name FROM information_schema.tables WHERE table_schema = ?', [schema]);
    const grants = tables.map(
      ({ name }) => `GRANT ${name === 'dashboard_events' ? 'REFERENCES' : 'SELECT'} ON ${schema}.${name} TO narrow`,
    );
    await lab.mysql.script(["CREATE USER narrow IDENTIFIED BY 'narrow-password'", ...grants].join(';\n'));
    const url = Object.assign(new URL(lab.env['AISBF_MYSQL_URL'] ?? ''), { username: 'narrow', password: 'narrow-password' }).href;
    const support = [{ name: 'support responds', as: 'admin', chat: { model: 'rotation/support-private-rotation', prompt: 'ping' } }];
    const run = await gate(withNeighbour({ mysql: { url: reference('NARROW') }, specs: support }), { env: { ...lab.env, NARROW: url } });
    const ofNodes = run.view.cases.filter(({ test }) => test.check === 'shared-database' && test.node !== undefined);
    expect(ofNodes.map(({ result }) => result)).toMatchObject(Array(3).fill({ status: 'pass', data: { rung: 'spends' } }));
    expect(summaryOf(run)).toEqual([]);
  });
});

describe('the response cache', () => {
  test("is named if it holds a former answer to the spec's own text", async () => {
    const spec = { name: 'the bot greets', as: 'admin', chat: { model: 'rotation/coding-quick', prompt: 'Hello?' } };
    const specs = [{ ...spec, expect: { content: { contains: 'hello from' } } }];
    await lab.redis.command('FLUSHDB');
    const json = { model: spec.chat.model, messages: [{ role: 'user', content: spec.chat.prompt }] };
    await send(`${lab.balancer.url}/api/u/admin/chat/completions`, { token: lab.token('admin'), json });
    expect(summaryOf(await gate(withNeighbour({ specs })))).toEqual([]);
    for (const key of z.array(z.string()).parse(await lab.redis.command('KEYS', `${responsePrefix}*`))) {
      const entry = JSON.parse(String(await lab.redis.command('GET', key)).replace('hello from', 'goodbye from'));
      await lab.redis.command('SET', key, JSON.stringify({ ...entry, created: entry.created - 3 * 3600 }), 'KEEPTTL');
    }
    for (const cache of [{}, { cache: 'allow' }]) {
      const { document } = await gate(withNeighbour({ specs: specs.map((one) => ({ ...one, ...cache })) }));
      expect(document.findings).toMatchObject([
        { severity: 'error', layer: 'cache', firstCheck: expect.stringMatching(/^Log in as the admin, and clear the response cache/) },
      ]);
      expect(document.findings[0]?.evidence.facts.join()).toContain('3 hours old');
    }
  });

  test("may be apart while staging writes its providers' state under our prefix", async () => {
    await configure([lab.staging], { redis_key_prefix: cachePrefix });
    await lab.redis.command('FLUSHDB');
    expect(summaryOf(await gate(withNeighbour()))).toEqual(['error: Environment staging keeps provider state under our key prefix']);
  });

  test('with equal prefixes in another Redis database is a warning', async () => {
    await configure([lab.staging], { redis_key_prefix: cachePrefix, redis_db: 1 }, { redis_key_prefix: responsePrefix, redis_db: 1 });
    await lab.redis.command('FLUSHDB');
    const neighbours = [{ ...parse(lab.clusterFile).neighbours[0], cachePrefix, responsePrefix }];
    const run = await gate(readmeFile({ neighbours }));
    expect(summaryOf(run)).toEqual(['warning: Declared key prefixes of this environment and staging overlap']);
    expect(run.document.exitCode).toBe(0);
  });
});

test('a direct chat finds a node with a cache of its own, even without a global token', async () => {
  await lab.inject('node-memory-cache', { on: 'aisbf-2' });
  const specs = [{ name: 'beta responds', as: 'admin', chat: { model: 'beta/chat-model', prompt: 'ping' } }];
  const { document } = await gate(readmeFile({ ...pick(parse(lab.clusterFile), ['neighbours']), specs }));
  expect(document.findings).toMatchObject([{ layer: 'cache', culprits: [{ level: 'node-2' }] }]);
});

describe("a spec's rotation", () => {
  const specs = [{ name: 'greets', as: 'ops', chat: { model: 'rotation/chat-quick', prompt: 'Hello' } }];
  const file = () => readmeFile({ ...pick(parse(lab.clusterFile), ['neighbours']), identities: BOTH_TOKENS, specs });

  test('gets no chat of the cache test, which uses the control chats', async () => {
    const { document, view } = await gate(file());
    const builtIn = view.record.observations.filter(
      ({ question }) => question.kind === 'http' && question.chat?.kind === 'rotation' && question.step === undefined,
    );
    expect([document.checks.find(({ id }) => id === 'shared-cache')?.cells.pass, builtIn]).toEqual([6, []]);
  });

  test('still shows a node with a cache of its own', async () => {
    await lab.inject('node-memory-cache', { on: 'aisbf-2' });
    const { document } = await gate(file());
    expect(document).toMatchObject({ exitCode: 1, findings: [{ layer: 'cache', culprits: [{ factor: 'node', level: 'node-2' }] }] });
  });
});

test('a node with another Redis prefix is the suspect with routes and with specs', async () => {
  await lab.inject('node-other-prefix', { on: 'aisbf-2' });
  for (const spelling of SPELLINGS) {
    const { document } = await gate(spelledWith(spelling, lab.clusterFile));
    expect([spelling, document.exitCode, suspectsIn(document, lab.clusterFile)]).toEqual([spelling, 1, ['node aisbf-2']]);
  }
});

test('a node on a second primary passes, and is named once that server has stopped replicating', async () => {
  const node = lab.node('aisbf-3');
  const second = await startMariadb(lab.internals.watchdog, { name: 'second', args: ['--log-bin=binlog', '--server-id=2'] });
  // Each primary needs ids of its own. Otherwise two inserts at the same moment stop the replication.
  await lab.mysql.script('SET GLOBAL auto_increment_increment = 2');
  await second.script('SET GLOBAL auto_increment_increment = 2, auto_increment_offset = 2');
  onTestFinished(async () => {
    await lab.mysql.script('STOP SLAVE; RESET SLAVE ALL');
    node.setup.drop('test');
    await node.restart();
    await second.stop();
  });
  await startReplication(second, lab.mysql);
  await startReplication(lab.mysql, second);
  node.setup.put('test', ({ aisbf, ...files }) => ({
    ...files,
    aisbf: { ...aisbf, database: { ...aisbf.database, mysql_port: second.endpoint.port } },
  }));
  await node.restart();
  const { document, view } = await gate(withNeighbour());
  expect(document).toMatchObject({ exitCode: 0, findings: [] });
  expect(view.cases.find(({ test }) => test.check === 'shared-database' && test.node === 'node-3')?.result.status).toBe('pass');

  await lab.mysql.script('STOP SLAVE');
  await second.script('STOP SLAVE; SET GLOBAL read_only = 1');
  expect(summaryOf(await gate(withNeighbour()))).toEqual([expect.stringMatching(/^error: node-3 .*database/)]);
});
