import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mapKeys, mapValues, omit, uniq } from 'es-toolkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { ClusterDocument } from '../../packages/lab/src/generated-files/cluster-document.js';
import type { NodeSetup } from '../../packages/lab/src/generated-files/node-files.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { startForwardProxy } from '../support/forward-proxy.js';
import { aWorkspace, type Workspace } from './command-line.js';

let blue: Lab;
let green: Lab;
let place: Workspace;

const ENDPOINT_SECRET = 'hunter2-in-endpoint';
/** Running one read-only check keeps these tests short. The comparison does not depend on the selection. */
const ONE_CHECK = ['--check', 'migration-level'];
/** These checks of an ordinary run send the requests that a comparison reads. */
const RECORDED_CHECKS = 'same-inventory,identities,database-state,shared-database,redis-health';

/** Returns the lab's cluster file with the given cluster name, and with distinct variables and node ids. */
function fileOf(lab: Lab, name: string, changes: Partial<ClusterDocument> = {}): string {
  const document = lab.internals.cluster.current();
  const nodes = document.nodes.map((node, index) => ({ ...node, id: `${name}-${index + 1}` }));
  const text = stringify({ ...document, name, nodes, routes: ['alpha/chat-model'], limits: { observeMs: 0 }, ...changes });
  return text.replaceAll('${AISBF_', lab === blue ? '${BLUE_AISBF_' : '${AISBF_');
}

const run = (...words: readonly string[]) => place.runWith({ ...mapKeys(blue.env, (_, name) => `BLUE_${name}`), ...green.env }, ...words);
const read = (name: string): Promise<string> => readFile(join(place.folder, name), 'utf8');

async function gate(file: string, against: string, ...words: readonly string[]) {
  const { stdout, stderr, exitCode } = await run('gate', file, '--against', against, '--report', 'json=document.json', ...words);
  expect(exitCode, stderr).toBeLessThan(3);
  return { exitCode, stdout, document: documentSchema.parse(JSON.parse(await read('document.json'))) };
}

beforeAll(async () => {
  [blue, green, place] = await Promise.all([
    startLab({ nodes: 2, engine: 'native', release: '0.99.87' }),
    startLab({ nodes: 1, engine: 'native', release: '0.99.92' }),
    aWorkspace(),
  ]);
  await place.write('blue.yaml', fileOf(blue, 'blue'));
  await place.write('green.yaml', fileOf(green, 'green'));
  await place.write('reading.yaml', fileOf(blue, 'blue', { allow: [] }));
  await run('diagnose', 'reading.yaml', '--check', RECORDED_CHECKS, '--record', 'blue.ndjson');
});

afterAll(async () => {
  await Promise.all([blue?.stop(), green?.stop(), place?.[Symbol.asyncDispose]()]);
});

test('a new release with the same configuration passes, against a cluster file and against a record', async () => {
  for (const against of ['blue.yaml', 'blue.ndjson']) {
    const { exitCode, stdout, document } = await gate('green.yaml', against, ...ONE_CHECK);
    expect(stdout).toMatch(/not seen +keys of providers, selection models, rate limits/);
    expect({ exitCode, ...document.comparison }).toMatchObject({ exitCode: 0, notCompared: [], shared: [], acceptLines: [] });
    expect(document.comparison?.differences[0]).toMatchObject({ text: 'release: 0.99.92 in green, 0.99.87 in blue', status: 'expected' });
  }
});

test('the reference is only read, also through a shared balancer and as a neighbour', async () => {
  const { entry, nodes, neighbours } = blue.internals.cluster.current();
  const [neighbour] = neighbours;
  const [blueNode] = nodes;
  if (neighbour === undefined || blueNode === undefined) throw new Error('The lab has no neighbour or no node.');
  const withBlueAddresses = { entry, neighbours: [{ ...neighbour, probe: { ...neighbour.probe, url: blueNode.url } }] };
  // The proxy is the request log. Requests to loopback addresses bypass it, so the files get a name that only the proxy knows.
  const named = (text: string): string => text.replaceAll('//127.0.0.1:', '//lab.test:');
  await place.write('logged-green.yaml', named(fileOf(green, 'green', withBlueAddresses)));
  await place.write('logged-blue.yaml', named(fileOf(blue, 'blue')));
  const blueUrls = [entry, ...nodes].map(({ url }) => new URL(named(url)));
  const greenUrls = green.nodes.map(({ url }) => new URL(named(url)));
  await using proxy = await startForwardProxy({
    hosts: Object.fromEntries([...blueUrls, ...greenUrls].map(({ host, port }) => [host, Number(port)])),
  });
  await blue.mysql.script("SET GLOBAL log_output = 'TABLE'; SET GLOBAL general_log = ON");
  await blue.redis.command('CONFIG', 'RESETSTAT');
  const chatsBefore = await blue.upstreams.count('alpha');

  const checks = ['--check', 'route-matrix,prefix-isolation,same-user-config,shared-database'];
  const { document } = await gate(
    'logged-green.yaml',
    'logged-blue.yaml',
    '--allow',
    'spends,mutates,harm',
    '--proxy',
    proxy.url,
    ...checks,
  );

  const requestsTo = (urls: readonly URL[]): readonly string[] =>
    uniq(
      urls.flatMap(({ origin }) => proxy.requests.filter((line) => line.includes(`${origin}/`)).map((line) => line.replace(origin, ''))),
    );
  const paths = ['/', '/api/autoselect', '/api/models', '/api/rotations', '/api/v1/providers', '/health', '/version'];
  expect(requestsTo(blueUrls).toSorted()).toEqual(paths.map((path) => `GET ${path}`));
  expect(requestsTo(greenUrls)).toContainEqual(expect.stringMatching(/^POST .*chat\/completions$/));
  expect(await blue.upstreams.count('alpha')).toBe(chatsBefore);
  const statements = await blue.mysql.root("SELECT argument FROM mysql.general_log WHERE command_type IN ('Query', 'Execute')");
  const verbs = statements.map(({ argument }) => String(argument).split(' ')[0]);
  expect(verbs).toContain('SELECT');
  expect(verbs.filter((verb) => verb !== 'SELECT' && verb !== 'SHOW' && verb !== 'SET')).toEqual([]);
  expect(await blue.redis.command('INFO', 'commandstats')).not.toMatch(/cmdstat_(set|del|unlink)/);
  expect(document.comparison?.notes).toHaveLength(2);
});

test('an unreachable reference is inconclusive, and the candidate is rejected as its own reference', async () => {
  await blue.staging.stop();
  await place.write('gone.yaml', `name: gone\nnodes: ["${blue.staging.url}"]\n`);
  const { exitCode, stdout, document } = await gate('green.yaml', 'gone.yaml', ...ONE_CHECK);
  expect({ exitCode, equal: document.comparison?.equal }).toEqual({ exitCode: 2, equal: [] });
  expect(stdout).toMatch(/^INCONCLUSIVE /);
  expect(document.inconclusive).toMatchObject([{ reason: 'no node of gone gave a valid response' }]);
  expect(await run('gate', 'green.yaml', '--against', 'green.yaml')).toMatchObject({ exitCode: 64 });
});

test("a staging candidate on production's stores fails and only reads; a production candidate may share them", async () => {
  const nodes = blue.internals.cluster.current().nodes;
  await place.write('rest.yaml', fileOf(blue, 'blue', { nodes: nodes.slice(0, 1) }));
  await place.write('canary.yaml', fileOf(blue, 'canary', { nodes: nodes.slice(1) }));
  await place.write('staging.yaml', fileOf(blue, 'staging', { nodes: nodes.slice(1), environment: 'staging', neighbours: [] }));
  const canary = await gate('canary.yaml', 'rest.yaml', ...ONE_CHECK);
  expect(canary).toMatchObject({ exitCode: 0, document: { comparison: { shared: [{ isAllowed: true }, { isAllowed: true }] } } });
  const { exitCode, document } = await gate('staging.yaml', 'blue.ndjson', '--check', 'migration-level,route-matrix');
  expect({ exitCode, completions: document.spent.completions }).toEqual({ exitCode: 1, completions: 0 });
  expect(document.tests?.declared.noResult).toBe(0);
  expect(document.findings.map(({ title }) => title)).toEqual(
    expect.arrayContaining(['staging uses the database of blue', 'Redis key prefixes of staging overlap those of blue']),
  );
});

function changedSetup(setup: NodeSetup): NodeSetup {
  const swapped = mapValues(setup.rotations, ({ providers, ...rotation }) => {
    const weights = providers.map(({ models }) => models[0]?.weight ?? 1).toReversed();
    const members = providers.map((member, index) => ({
      ...member,
      models: member.models.map((model) => ({ ...model, weight: weights[index] ?? 1 })),
    }));
    return { ...rotation, providers: members };
  });
  const providers = mapValues(setup.providers, (provider) => {
    if (provider.id === 'alpha') return { ...provider, models: [...provider.models, { name: 'new-model' }] };
    return provider.id === 'beta'
      ? { ...provider, endpoint: `https://me:${ENDPOINT_SECRET}@beta.invalid/v1?k=${ENDPOINT_SECRET}` }
      : provider;
  });
  const autoselects = omit(setup.autoselects, ['coding-default']);
  return { ...setup, rotations: swapped, providers, autoselects, aisbf: { ...setup.aisbf, auth: { ...setup.aisbf.auth, enabled: false } } };
}

test('each kind of difference fails the gate and appears in every report, and the printed lines accept it', async () => {
  for (const node of green.nodes) {
    node.setup.put('changed', changedSetup);
    await node.restart();
  }
  await green.mysql.script(`USE ${green.spec.environments.production.schema};
    INSERT INTO provider_manual_disabled (provider_id) VALUES ('gamma');
    UPDATE users SET role = 'admin' WHERE username = 'alice';
    INSERT INTO account_tiers (id, name) VALUES (77, 'gold');
    UPDATE users SET tier_id = 77 WHERE username = 'bob';
    INSERT INTO user_rotations (user_id, rotation_id, config) SELECT id, 'extra', '{}' FROM users WHERE username = 'bob'`);
  await blue.mysql.root(`ALTER TABLE ${blue.spec.environments.production.schema}.users ADD COLUMN team TEXT`);

  const reports = ['--report', 'markdown=report.md,html=report.html', '--record', 'changed.ndjson'];
  const { exitCode, stdout, document } = await gate('green.yaml', 'blue.yaml', ...ONE_CHECK, ...reports);
  expect({ exitCode, findings: document.findings.map(({ id }) => id) }).toEqual({ exitCode: 1, findings: ['configuration-differs'] });
  const differences = document.comparison?.differences.filter(({ status }) => status === 'unaccepted') ?? [];
  const topics = 'providers models rotations autoselects disabled-providers schema authentication users tiers user-configuration';
  expect(uniq(differences.map(({ topic }) => topic)).join(' ')).toBe(topics);
  const outputs = await Promise.all(['reports/junit.xml', 'report.md', 'report.html', 'document.json', 'changed.ndjson'].map(read));
  for (const output of [stdout, ...outputs]) expect(output).not.toContain(ENDPOINT_SECRET);
  for (const output of [stdout, ...outputs.slice(0, -1)])
    for (const { text } of differences) expect(output.replaceAll('\\', '').replace(/\s+/g, ' ')).toContain(text);
  expect(JSON.parse((await run('judge', 'changed.ndjson', '--json')).stdout)).toEqual(document);

  const printed = /^acceptedDifferences:\n( {2}- .*\n)+/m.exec(stdout)?.[0] ?? '';
  expect(await run('replay', 'changed.ndjson')).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/^STILL FAILS +finding/) });
  await appendFile(join(place.folder, 'green.yaml'), printed);
  expect(await run('replay', 'changed.ndjson')).toMatchObject({ exitCode: 0 });
  const accepted = await gate('green.yaml', 'blue.yaml', ...ONE_CHECK);
  expect(accepted).toMatchObject({ exitCode: 0, document: { verdict: 'pass', comparison: { unusedAcceptances: [] } } });
});
