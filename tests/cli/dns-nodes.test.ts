import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aProject, pluginConfig } from '../integrations/vitest/project.js';
import { certificateFor } from '../support/certificates.js';
import { aHeadlessService, HAS_MANY_ADDRESSES, NAME } from './headless-service.js';
import { startTinyNode } from './tiny-node.js';

const clusterFile = (nodes: readonly unknown[], more = {}): string =>
  stringify({ name: 'tiny', contract: 'aisbf-0.99', nodes, identities: [{ id: 'ops', kind: 'global', token: `\${TINY_TOKEN}` }], ...more });

const CHECKS = ['--check', 'node-health,same-version'];
const OTHER_VERSION = { pages: { '/version': { version: '0.99.83' } } };
const documentOf = ({ stdout }: { stdout: string }) => documentSchema.parse(JSON.parse(stdout));

describe.runIf(HAS_MANY_ADDRESSES)('nodes from a DNS name', () => {
  test('each IPv4 address of a dual-stack name is one node, with the Host header of the URL, beside fixed nodes', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    const hosts = new Set<string | undefined>();
    for (const address of ['127.0.8.10', '127.0.8.9'])
      await service.add(address, node, (text) => hosts.add(/host: (\S+)/i.exec(text)?.[1]));
    await service.add('127.0.8.11', node);
    for (const address of ['fd00::9', 'fd00::10', 'fd00::11']) await service.add(address);
    const nodes = [
      { id: 'canary', url: `http://127.0.8.11:${service.port}` },
      { id: 'pod', dns: service.url, count: 3 },
    ];
    const specs = [{ name: 'health', as: 'ops', on: ['canary', 'nodes'], request: 'GET /health' }];
    await service.write('aisbf-check.yaml', clusterFile(nodes, { specs }));
    const ran = await service.run('gate', '--check', 'specs', '--json', '--record', 'run.ndjson');
    expect(documentOf(ran)).toMatchObject({ exitCode: 0, checks: [{ id: 'specs', cells: { pass: 3 } }] });
    expect([...hosts]).toEqual([`${NAME}:${service.port}`]);
    const [started = ''] = readFileSync(join(service.folder, 'run.ndjson'), 'utf8').split('\n');
    expect(JSON.parse(started).cluster.nodes).toMatchObject([
      { id: 'canary' },
      { id: 'pod-1', url: `http://127.0.8.9:${service.port}` },
      { id: 'pod-2', url: `http://127.0.8.10:${service.port}` },
    ]);
  });

  test('the certificate of each node is verified for the name', async () => {
    await using service = await aHeadlessService();
    const [right, wrong] = [certificateFor(NAME, 1), certificateFor('other.test', 1)];
    await using good = await startTinyNode({ tls: right });
    await using bad = await startTinyNode({ tls: wrong });
    await service.add('127.0.8.1', good);
    await service.add('127.0.8.2', bad);
    await service.write('ca.pem', `${right.cert}\n${wrong.cert}`);
    await service.write('aisbf-check.yaml', clusterFile([{ dns: `https://${NAME}:${service.port}`, tls: { ca: 'ca.pem' } }]));
    const { findings } = documentOf(await service.run('gate', '--check', 'tls,node-health', '--json'));
    expect(findings).toMatchObject([{ id: 'certificate-wrong-name', culprits: [{ level: 'node-2' }] }]);
  });

  test('too few addresses fail the gate, and so does a name without any', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await service.write('aisbf-check.yaml', clusterFile([{ dns: service.url, count: 3 }]));
    const errors = async () => {
      const { findings, exitCode } = documentOf(await service.run('gate', '--json'));
      return [exitCode, ...findings.filter(({ severity }) => severity !== 'warning').map(({ title }) => title)];
    };
    expect(await errors()).toEqual([1, `Nodes are missing: ${NAME} has no address (ENOTFOUND)`]);
    await service.add('127.0.8.1', node);
    expect(await errors()).toEqual([1, `Nodes are missing: ${NAME} has 1 of 3 addresses`]);
  });

  test.each([
    { count: 2, exitCode: 0 },
    { count: 3, exitCode: 2 },
  ])('a node that leaves during the run is not blamed: with count $count the exit code is $exitCode', async ({ count, exitCode }) => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await service.add('127.0.8.1', node);
    await service.add('127.0.8.2', node, () => service.remove('127.0.8.2'));
    await service.add('127.0.8.3', node);
    await service.write('aisbf-check.yaml', clusterFile([{ dns: service.url, count }]));
    const document = documentOf(await service.run('gate', ...CHECKS, '--json', '--record', 'run.ndjson'));
    expect(document).toMatchObject({ exitCode, findings: [] });
    expect(document.remarks).toContain(`the nodes of ${NAME} changed during the run: 127.0.8.2 left`);
    if (exitCode === 0) return;
    await service.run('export', 'run.ndjson', '--out', 'shared.ndjson');
    expect(readFileSync(join(service.folder, 'shared.ndjson'), 'utf8')).not.toMatch(/127\.0\.8|pods\.test/);
    expect(documentOf(await service.run('judge', 'shared.ndjson', '--json'))).toMatchObject({ exitCode, findings: [] });
  });

  test('a node that dies on the request of a spec and leaves is not blamed, and the spec has no result', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode({ pages: { '/shop': {} } });
    await service.add('127.0.8.1', node);
    await service.add('127.0.8.2', node, (text) => text.includes('/shop') && service.remove('127.0.8.2'));
    await service.write('aisbf-check.yaml', clusterFile([{ dns: service.url }], { specs: [{ name: 'shop', request: 'GET /shop' }] }));
    const document = documentOf(await service.run('gate', '--spec', 'shop', '--json'));
    expect(document).toMatchObject({ exitCode: 2, findings: [], tests: { declared: { passed: 1, noResult: 1 } } });
  });

  test('a fault that moves to a new address is not new, not fixed and no change, and a waiver of the name covers it', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await using old = await startTinyNode(OTHER_VERSION);
    const nodes = [{ id: 'pod', dns: service.url, count: 3 }];
    await service.write('aisbf-check.yaml', clusterFile(nodes));
    for (const [index, target] of [old, node, node].entries()) await service.add(`127.0.8.${index + 1}`, target);
    expect(await service.run('gate', ...CHECKS, '--record', 'before.ndjson')).toMatchObject({ exitCode: 1 });
    for (const address of ['127.0.8.1', '127.0.8.2']) service.remove(address);
    await service.add('127.0.8.4', node);
    await service.add('127.0.8.5', old);
    const after = await service.run('gate', ...CHECKS, '--baseline', 'before.ndjson', '--record', 'after.ndjson', '--json');
    expect(documentOf(after)).toMatchObject({ exitCode: 0, findings: [{ culprits: [{ level: 'pod-3' }], waived: {} }] });
    expect(JSON.parse((await service.run('changes', 'before.ndjson', 'after.ndjson', '--json')).stdout).changes).toEqual([]);
    expect((await service.run('replay', 'before.ndjson')).stdout).toContain('STILL FAILS');
    const compared = documentOf(await service.run('gate', ...CHECKS, '--against', 'before.ndjson', '--json'));
    expect(compared.comparison?.notes, 'the record is of the same cluster').toEqual([]);
    const waivers = [{ finding: 'node-other-version', culprits: ['pod'], reason: 'canary', expires: '2999-01-01' }];
    await service.write('aisbf-check.yaml', clusterFile(nodes, { waivers }));
    expect(await service.run('gate', ...CHECKS)).toMatchObject({ exitCode: 0 });
  });

  test('shards that saw different addresses are not merged', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await service.write('aisbf-check.yaml', clusterFile([{ dns: service.url }], { routes: ['p/m'] }));
    for (const shard of [1, 2]) {
      service.remove('127.0.8.1');
      await service.add(`127.0.8.${shard}`, node);
      await service.run(
        'gate',
        '--check',
        'node-health,route-matrix',
        '--allow',
        'spends',
        '--seed',
        's',
        '--shard',
        `${shard}/2`,
        '--record',
        `${shard}.ndjson`,
      );
    }
    const { stderr } = await service.run('merge', '1.ndjson', '2.ndjson');
    expect(stderr).toMatch(/pods\.test had 127\.0\.8\.1 in \S*1\.ndjson, but 127\.0\.8\.2 in \S*2\.ndjson/);
  });

  test('doctor and init offer the form for a name with several addresses', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    for (const address of ['127.0.8.1', '127.0.8.2']) await service.add(address, node);
    await service.write('fixed.yaml', clusterFile([service.url]));
    expect((await service.run('doctor', '--cluster', 'fixed.yaml')).stdout).toContain(`{ dns: "${service.url}", count: 2 }`);
    await service.run('init', '--from', service.url, '--token-env', 'TINY_TOKEN');
    expect(readFileSync(join(service.folder, 'aisbf-check.yaml'), 'utf8')).toContain(`{ id: "pods", dns: "${service.url}", count: 2 }`);
  });

  test('gate --wait waits for a name that does not resolve yet, then for one version, and only reads versions', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await using old = await startTinyNode(OTHER_VERSION);
    await service.write('aisbf-check.yaml', clusterFile([{ dns: service.url, count: 2 }]));
    const gate = service.start('gate', '--wait', '5m', ...CHECKS);
    await gate.says(`${NAME} has no address`);
    await service.add('127.0.8.1', node);
    await service.add('127.0.8.2', old);
    await gate.says('versions differ: 0.99.87 on node-1 (127.0.8.1) and 0.99.83 on node-2 (127.0.8.2)');
    service.remove('127.0.8.2');
    await service.add('127.0.8.3', node);
    expect(await gate.ended).toMatchObject({ exitCode: 0 });
    expect((await gate.ended).stdout).not.toContain('during the wait');
    expect(new Set(old.requests)).toEqual(new Set(['GET /version']));
  });

  test('gate --wait lets a fixed list settle, and its verdict says that no node changed', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await service.write('aisbf-check.yaml', clusterFile([node.url]));
    const { stdout, stderr, exitCode } = await service.run('gate', '--wait', '5m', ...CHECKS);
    expect(stderr).toContain('must stay ready for 5 s');
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/PASS .* No rollout was seen: no node changed during the wait/);
    expect(exitCode).toBe(0);
  });

  test('the plugin waits too, and fails for a node that is still missing', async () => {
    await using service = await aHeadlessService();
    await using node = await startTinyNode();
    await service.add('127.0.8.1', node);
    const specs = [{ name: 'health', as: 'ops', request: 'GET /health' }];
    const files = {
      'vitest.config.mjs': pluginConfig("{ wait: '1s' }"),
      'aisbf-check.yaml': clusterFile([{ dns: service.url, count: 2 }], { specs }),
    };
    const { all, exitCode } = await (await aProject(files, service.env)).vitest('run');
    expect(all).toMatch(/Stopped waiting after \d+ s: pods\.test has 1 of 2 addresses.*FAIL.*Nodes are missing/s);
    expect(exitCode).toBe(1);
  });
});
