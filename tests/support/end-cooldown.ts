import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, request } from 'node:http';
import type { Lab } from 'aisbf-check-lab';
import { execa } from 'execa';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { portOf } from '../../packages/fake-aisbf/src/net/port-hold.js';
import { DASHBOARD_ACCOUNT } from '../../packages/lab/src/generated-files/build-setup.js';
import { send } from '../../packages/lab/src/support/send.js';

const guide = readFileSync(new URL('../../docs/incident.md', import.meta.url), 'utf8');
const SHOWN_FUNCTION = /^enable_provider\(\) \(.*?^\)$/ms.exec(guide)?.[0] ?? expect.unreachable('incident.md lacks enable_provider');

/** curl sends a `Secure` cookie to 127.0.0.1 even without TLS, so that test needs another name for loopback. */
const NODE_NAME = 'node.test';

/** Prints the arguments of each curl, which the list of processes would show. */
const TRACED_CURL = `curl() { echo "curl $*" >&2; command curl --noproxy '*' --connect-to ${NODE_NAME}::127.0.0.1: "$@"; }`;

export const enableProvider = (nodes: readonly string[], user: string, password: string, shell = 'bash') =>
  execa(shell, ['-c', `${TRACED_CURL}\n${SHOWN_FUNCTION}\nenable_provider "$@"`, shell, 'beta', user, ...nodes], {
    input: `${password}\n`,
    reject: false,
    all: true,
  });

async function startProxy(listener: RequestListener): Promise<number> {
  const proxy = createServer(listener);
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return portOf(proxy.address());
}

/** Passes requests on to a node, and marks its cookies as a node with `AISBF_HTTPS=true` does. */
const withSecureCookies =
  (node: string): RequestListener =>
  (incoming, response) => {
    const { url, method, headers } = incoming;
    const outgoing = request(`${node}${url}`, { method, headers }, (reply) => {
      const cookies = (reply.headers['set-cookie'] ?? []).map((cookie) => `${cookie}; secure`);
      reply.pipe(response.writeHead(reply.statusCode ?? 502, { ...reply.headers, 'set-cookie': cookies }));
    });
    incoming.pipe(outgoing);
  };

/** Defines the tests of the manual's way to end a cooldown. The lab needs two nodes. */
export function endCooldownTests(getLab: () => Lab): void {
  const urls = () => getLab().nodes.map(({ url }) => url);
  const rightPassword = () => getLab().internals.secrets.dashboard;

  const enable = (nodes: readonly string[], password = rightPassword()) => enableProvider(nodes, DASHBOARD_ACCOUNT, password);

  async function chat(on: string): Promise<number> {
    const { baseURL, apiKey } = getLab().clientOptions('ops', { on });
    const json = { model: 'beta/chat-model', messages: [{ role: 'user', content: randomUUID() }] };
    return (await send(`${baseURL}/chat/completions`, { token: apiKey, json })).status;
  }
  const chatOnEachNode = async () => [await chat('aisbf-1'), await chat('aisbf-2')];

  async function failOneChat(): Promise<void> {
    await getLab().upstreams.script([{ when: { provider: 'beta' }, status: 400, text: 'rejected' }]);
    expect(await chat('aisbf-2')).toBe(500);
    await getLab().upstreams.script([]);
  }

  describe("the manual's function enable_provider", () => {
    // The lab's usual cooldown is so short that it would end by itself.
    beforeAll(async () => {
      const node = getLab().node('aisbf-2');
      node.setup.put('long cooldown', (setup) => {
        const beta = setup.providers['beta'] ?? expect.unreachable();
        return { ...setup, providers: { ...setup.providers, beta: { ...beta, default_error_cooldown: 300 } } };
      });
      await node.restart();
    });

    test('ends a cooldown on each node that it is given, and on no other', async () => {
      expect(await chatOnEachNode()).toEqual([200, 200]);
      await failOneChat();
      await failOneChat();
      expect(await chatOnEachNode()).toEqual([503, 503]);
      expect(await enable(urls().slice(0, 1))).toMatchObject({ exitCode: 0 });
      expect(await chatOnEachNode()).toEqual([200, 503]);
      expect(await enable(urls())).toMatchObject({ exitCode: 0 });
      expect(await chatOnEachNode()).toEqual([200, 200]);
    });

    test('clears the count of failures', async () => {
      await failOneChat();
      await enable(urls());
      await failOneChat();
      expect(await chatOnEachNode()).toEqual([200, 200]);
    });

    test('puts the password into no command line and no output', async () => {
      const { all, exitCode } = await enable(urls());
      expect(exitCode, all).toBe(0);
      expect(all.match(/curl -sS/g)).toHaveLength(4);
      expect(all).not.toContain(rightPassword());
      expect(all).not.toMatch(/session=/);
    });

    describe.for(['bash', 'zsh'])('in %s', (shell) => {
      const enableIn = (nodes: readonly string[]) => enableProvider(nodes, DASHBOARD_ACCOUNT, rightPassword(), shell);
      const isMissing = spawnSync(shell, ['-c', 'true']).status !== 0;

      test.skipIf(isMissing)('accepts a slash after each address', async () => {
        const { all, exitCode } = await enableIn(urls().map((url) => `${url}/`));
        for (const url of urls()) expect(all).toContain(`${url}: 200`);
        expect(exitCode).toBe(0);
      });

      test.skipIf(isMissing)('sends a secure cookie back without TLS', async () => {
        const port = await startProxy(withSecureCookies(urls()[0] ?? ''));
        const { all, exitCode } = await enableIn([`http://${NODE_NAME}:${port}`]);
        expect(all).toContain(`${port}: 200`);
        expect(exitCode).toBe(0);
      });

      test.skipIf(isMissing)('fails without a node, before it prompts for the password', async () => {
        expect(await enableIn([])).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringMatching(/^Usage: /) });
      });
    });

    test('stops at a failed login', async () => {
      const [first, second = ''] = urls();
      const { all, exitCode } = await enable(urls(), 'wrong');
      expect(all).toContain(`${first}: 401`);
      expect(all).not.toContain(second);
      expect(exitCode).toBe(1);
    });

    test('stops at a redirect', async () => {
      const [first, second = ''] = urls();
      const port = await startProxy(({ url }, response) => response.writeHead(308, { location: `${first}${url}` }).end());
      const address = `http://127.0.0.1:${port}`;
      const { all, exitCode } = await enable([address, second]);
      expect(all).toContain(`${address}: 308`);
      expect(all).not.toContain(second);
      expect(exitCode).toBe(1);
    });
  });
}
