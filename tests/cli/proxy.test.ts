import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { ownAddress, startForwardProxy } from '../support/forward-proxy.js';
import { aWorkspace, inChildProcess } from './command-line.js';
import { startTinyNode, TINY_TOKEN } from './tiny-node.js';

const PASSWORD = 'proxy-password-canary';
const HOSTS = ['node-1.example.test', 'node-2.example.test'] as const;
const NODES = HOSTS.map((host) => `http://${host}:17765`);

const fileOf = (urls: readonly string[], more = ''): string =>
  [
    'name: tiny',
    'contract: aisbf-0.99',
    `nodes: ${JSON.stringify(urls)}`,
    `identities: [{ id: ops, kind: global, token: "\${TINY_TOKEN}" }]`,
    more,
  ].join('\n');

async function endAll(...all: readonly AsyncDisposable[]): Promise<void> {
  await Promise.all(all.map((one) => one[Symbol.asyncDispose]()));
}

/** Starts a proxy and two nodes whose names only the proxy can resolve. */
async function behindProxy(login?: string) {
  const nodes = [await startTinyNode(), await startTinyNode()] as const;
  const hosts = Object.fromEntries(HOSTS.map((host, at) => [`${host}:17765`, Number(new URL(nodes[at]?.url ?? '').port)]));
  const proxy = await startForwardProxy({ hosts, ...(login === undefined ? {} : { login }) });
  return { nodes, proxy, [Symbol.asyncDispose]: () => endAll(proxy, ...nodes) };
}

const DIAGNOSE = ['diagnose', '--check', 'node-health', '--record', 'run.ndjson'] as const;

describe('a declared proxy', () => {
  it('is named by doctor, the run, the record and judge, and its password is never printed', async () => {
    await using place = await aWorkspace();
    await using behind = await behindProxy(`me:${PASSWORD}`);
    const { proxy } = behind;
    await place.write('aisbf-check.yaml', fileOf(NODES, `proxy: "http://me:\${PW}@127.0.0.1:${proxy.port}"`));
    const env = { PW: PASSWORD };
    const line = `${proxy.url} (cluster file) for node-1, node-2`;

    const doctor = await place.runWith(env, 'doctor');
    expect(doctor.stdout).toMatch(new RegExp(`^✓ proxy +${line.replace(/[().]/g, '\\$&')}$`, 'm'));
    expect(doctor.stdout).toMatch(/✓ node node-1 +responds to \/health/);
    // The proxy resolves the names, so the local resolver is irrelevant.
    expect(doctor.stdout).not.toMatch(/name of node-1/);

    const run = await place.runWith(env, ...DIAGNOSE);
    expect(run.stdout).toContain(`\nproxy  ${line}\n`);
    expect(proxy.requests.some((asked) => asked.startsWith(`GET ${NODES[1]}`))).toBe(true);

    const record = await readFile(join(place.folder, 'run.ndjson'), 'utf8');
    expect(JSON.parse(record.split('\n')[0] ?? '')).toMatchObject({ cluster: { proxy: { http: { url: proxy.url } } } });
    const judged = await place.run('judge', 'run.ndjson', '--json');
    expect(documentSchema.parse(JSON.parse(judged.stdout)).proxy).toEqual({
      declaredBy: 'cluster file',
      source: 'url',
      places: { 'node-1': proxy.url, 'node-2': proxy.url },
    });
    const short = await place.run('judge', 'run.ndjson', '-o', 'short', '--summary', 'summary.md');
    expect(short.stdout).toContain(`proxy ${line}`);
    const summary = await readFile(join(place.folder, 'summary.md'), 'utf8');
    expect(summary).toContain('Proxy: ');

    const basic = Buffer.from(`me:${PASSWORD}`).toString('base64');
    const all = [doctor, run, judged, short].map(({ stdout, stderr }) => stdout + stderr).join('') + record + summary;
    expect(all).not.toContain(PASSWORD);
    expect(all).not.toContain(basic);
  });

  it('is named as the cause by doctor and the run if it fails, and no node is suspected', async () => {
    await using place = await aWorkspace();
    await place.write('aisbf-check.yaml', fileOf(NODES, `proxy: "${CLOSED_URL}"`));
    const doctor = await place.run('doctor');
    expect(doctor.exitCode).toBe(1);
    expect(doctor.stdout).toMatch(
      /✗ node node-1 +Failed to reach http:\/\/node-1\.example\.test:17765 through the proxy http:\/\/127\.0\.0\.1:9: no/,
    );
    const run = await place.run(...DIAGNOSE, '--json');
    expect(run.exitCode).toBe(1);
    const { findings } = documentSchema.parse(JSON.parse(run.stdout));
    expect(findings.map(({ id, fix }) => [id, fix])).toEqual([['proxy-fails', 'harness']]);
  });

  it('is overridden by --proxy with env, an address or none', async () => {
    await using place = await aWorkspace();
    await using behind = await behindProxy();
    const { proxy } = behind;
    await place.write('aisbf-check.yaml', fileOf(NODES, `proxy: "${CLOSED_URL}"`));
    const env = { HTTP_PROXY: proxy.url };
    const plan = await place.runWith(env, 'diagnose', '--plan', '--proxy', 'env');
    expect(plan.stdout).toContain(`proxy: ${proxy.url} (--proxy env) for node-1, node-2`);
    expect(proxy.requests).toEqual([]);
    const run = await place.runWith(env, ...DIAGNOSE, '--proxy', 'env', '--json');
    expect(documentSchema.parse(JSON.parse(run.stdout))).toMatchObject({ findings: [], proxy: { declaredBy: '--proxy', source: 'env' } });
    const gate = await place.run('gate', '--check', 'node-health', '--proxy', proxy.url, '--json');
    expect(documentSchema.parse(JSON.parse(gate.stdout))).toMatchObject({ findings: [], proxy: { source: 'url' } });
    const none = await place.run('diagnose', '--plan', '--proxy', 'none');
    expect(none.stdout).not.toContain('proxy:');
  });

  it('tunnels https in the built command, and is named if it opens no tunnel', async () => {
    await using place = await aWorkspace(inChildProcess);
    await using behind = await behindProxy();
    await place.write(
      'aisbf-check.yaml',
      fileOf(
        NODES.map((url) => url.replace('http:', 'https:')),
        `proxy: "${behind.proxy.url}"`,
      ),
    );
    const run = await place.run('diagnose', '--check', 'node-health,tls', '--json');
    // The nodes do not use TLS, so the tunnel opens and the handshake inside it fails.
    expect(new Set(behind.proxy.requests)).toEqual(new Set(HOSTS.map((host) => `CONNECT ${host}:17765`)));
    const { findings } = documentSchema.parse(JSON.parse(run.stdout));
    expect(findings.length).toBeGreaterThan(0);
    expect(findings.map(({ id }) => id)).not.toContain('proxy-fails');
    const refused = await place.run('diagnose', '--check', 'node-health,tls', '--proxy', CLOSED_URL, '--json');
    expect(documentSchema.parse(JSON.parse(refused.stdout)).findings.map(({ id }) => id)).toEqual(['proxy-fails']);
  });

  it('is a usage error if --proxy contains a password, which is not printed', async () => {
    await using place = await aWorkspace();
    await place.write('aisbf-check.yaml', fileOf(NODES));
    for (const command of ['diagnose', 'gate', 'doctor']) {
      const ran = await place.run(command, '--proxy', `http://me:${PASSWORD}@proxy:3128`);
      expect(ran).toMatchObject({ exitCode: 64, stdout: '' });
      expect(ran.stderr).toMatch(/^Failed to read --proxy: never put a password in an address; .* Please give env, none or/);
      expect(ran.stderr).not.toContain(PASSWORD);
    }
  });

  it('is used by init for discovery, and written into the file', async () => {
    await using place = await aWorkspace();
    await using behind = await behindProxy();
    const ran = await place.runWith(
      { http_proxy: behind.proxy.url },
      'init',
      '--from',
      ...NODES,
      '--token-env',
      'TINY_TOKEN',
      '--proxy',
      'env',
    );
    expect(ran.exitCode).toBe(0);
    expect(await readFile(join(place.folder, 'aisbf-check.yaml'), 'utf8')).toMatch(/^proxy: "env"$/m);
    expect(ran.stdout).toContain(`${behind.proxy.url} (cluster file, env) for`);
  });

  it('carries contract verify through a tunnel', async () => {
    await using place = await aWorkspace();
    await using behind = await behindProxy();
    const [url = ''] = NODES;
    const verify = (...more: readonly string[]) => place.run('contract', 'verify', '--url', url, '--token', TINY_TOKEN, ...more);
    await verify('--proxy', behind.proxy.url);
    expect(new Set(behind.proxy.requests)).toEqual(new Set([`CONNECT ${HOSTS[0]}:17765`]));
    expect(behind.nodes[0].requests.length).toBeGreaterThan(0);
    const failed = await verify('--proxy', CLOSED_URL);
    expect(failed.stderr).toMatch(/^Failed to reach http:\/\/node-1\.example\.test:17765 through the proxy http:\/\/127\.0\.0\.1:9: /);
  });
});

const own = ownAddress();

describe.skipIf(own === undefined)('proxy environment variables, for a node that is not on loopback', () => {
  /** Starts a node on that address and a proxy, and returns the environment variables that name the proxy. */
  async function beside() {
    const node = await startTinyNode({ address: own ?? '' });
    const { host, hostname, port } = new URL(node.url);
    const proxy = await startForwardProxy({ hosts: { [host]: Number(port) }, targetAddress: hostname });
    const place = await aWorkspace(inChildProcess);
    await place.write('aisbf-check.yaml', fileOf([node.url]));
    const all = ['HTTP_PROXY', 'http_proxy', 'HTTPS_PROXY', 'https_proxy', 'ALL_PROXY', 'all_proxy'];
    const env = { ...Object.fromEntries(all.map((name) => [name, proxy.url])), NODE_USE_ENV_PROXY: '1' };
    return { node, proxy, place, env, [Symbol.asyncDispose]: () => endAll(proxy, node, place) };
  }

  it('have no effect on any command, and doctor says so', async () => {
    await using here = await beside();
    const { node, proxy, place, env } = here;
    const doctor = await place.runWith(env, 'doctor');
    expect(doctor.stdout).toMatch(
      /– proxy +none is declared, so probes go directly; http_proxy, HTTP_PROXY, .* has no effect without proxy: env/,
    );
    await place.runWith(env, ...DIAGNOSE);
    await place.runWith(env, 'contract', 'verify', '--url', node.url, '--token', TINY_TOKEN);
    await place.runWith(env, 'init', 'other.yaml', '--from', node.url);
    expect(proxy.requests).toEqual([]);
    expect(node.requests.length).toBeGreaterThan(0);
  });

  it('are used with --proxy env, except for hosts in NO_PROXY', async () => {
    await using here = await beside();
    const { node, proxy, place, env } = here;
    await place.runWith({ ...env, NO_PROXY: `elsewhere.example,${own}` }, ...DIAGNOSE, '--proxy', 'env');
    expect(proxy.requests).toEqual([]);
    const exempt = await place.runWith({ ...env, NO_PROXY: `${own}/24` }, 'doctor', '--proxy', 'env');
    expect(exempt.stdout).toMatch(/– proxy +the declared proxy \(--proxy env\) applies to no target; directly: node-1/);
    const sentDirectly = node.requests.length;
    await place.runWith({ ...env, NO_PROXY: 'elsewhere.example' }, ...DIAGNOSE, '--proxy', 'env');
    expect(proxy.requests.length).toBeGreaterThan(0);
    expect(node.requests.slice(sentDirectly)).toHaveLength(proxy.requests.length);
  });

  it('never apply to loopback addresses', async () => {
    await using here = await beside();
    const { proxy, place, env } = here;
    await using loopback = await startTinyNode();
    await place.write('loopback.yaml', fileOf([loopback.url]));
    const run = await place.runWith(env, ...DIAGNOSE, '--cluster', 'loopback.yaml', '--proxy', 'env');
    expect(run.stdout).toMatch(/^proxy {2}the declared proxy \(--proxy env\) applies to no target; directly: node-1$/m);
    expect(proxy.requests).toEqual([]);
    expect(loopback.requests.length).toBeGreaterThan(0);
  });
});
