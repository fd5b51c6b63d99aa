// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { startTcpFaultProxy } from '../../../packages/lab/src/components/net/wire.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { diagnoseLab } from './diagnose-lab.js';

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native' });
});
afterAll(() => lab.stop());

/** Returns a minimal cluster file with only the nodes' addresses and one token. */
const fileOf = (urls: readonly string[], identity: string, more = ''): string => `${more}
nodes:
${urls.map((url, index) => `  - { id: n${index + 1}, url: "${url}" }`).join('\n')}
identities: [${identity}]
`;
const USER = '{ username: alice, token: "${AISBF_TOKEN_ALICE}" }';
const GLOBAL = '{ id: ops, kind: global, token: "${AISBF_TOKEN_OPS}" }';

const portOf = (url: string): number => Number(new URL(url).port);

it.each([
  ['a user token', 'read only', USER, ''],
  ['a global token', 'read only', GLOBAL, ''],
  ['a global token', 'with failed logins', GLOBAL, 'allow: [mutates, harm]'],
])('detects one node declared by address, by name and through a proxy with %s (%s), and excludes the other node', async (...given) => {
  const [, , identity, allow] = given;
  const [one = '', two = ''] = lab.nodes.map(({ url }) => url);
  const proxy = await startTcpFaultProxy({ name: 'forward', to: { host: '127.0.0.1', port: portOf(one) } });
  try {
    const urls = [one, `http://localhost:${portOf(one)}`, `http://127.0.0.1:${proxy.port}`, two];
    const document = await diagnoseLab({ clusterFile: fileOf(urls, identity, allow), env: lab.env });
    // With read-only probes, 1 in 120 pairs of separate processes looks the same, so the finding is only a warning.
    const [severity, exitCode] = allow === '' ? ['warning', 0] : ['error', 1];
    expect(
      document.findings
        .filter(({ id }) => id !== 'coverage-too-small')
        .map((found) => [found.id, found.severity, found.fix, found.culprits.map(({ level }) => level)]),
    ).toEqual([['nodes-are-one-process', severity, 'harness', ['n1', 'n2', 'n3']]]);
    expect(document).toMatchObject({ exitCode, verdict: exitCode === 0 ? 'warn' : 'fail' });
  } finally {
    await proxy.close();
  }
});

it('two distinct nodes pass as separate processes', async () => {
  const document = await diagnoseLab({
    clusterFile: fileOf(
      lab.nodes.map(({ url }) => url),
      USER,
    ),
    env: lab.env,
  });
  expect(document.findings).toEqual([]);
  expect(document.checks.find(({ id }) => id === 'separate-processes')).toMatchObject({ verdict: 'pass', cells: { pass: 2, fail: 0 } });
});
