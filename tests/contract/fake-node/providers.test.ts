import { once } from 'node:events';
import { createServer, request as httpRequest } from 'node:http';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { asRoot, detail, read, sendChatTo } from './support/chat.js';
import { type NodeOptions, type RunningNode, startTestCluster, type TestCluster } from './support/cluster.js';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startTestCluster();
});
afterAll(() => cluster?.stop());
beforeEach(() => cluster.reset());

async function withNodes(count: number, options: NodeOptions, work: (...nodes: readonly RunningNode[]) => Promise<void>): Promise<void> {
  const nodes = await Promise.all(Array.from({ length: count }, (_, index) => cluster.startNode({ ...options, name: `n${index + 1}` })));
  try {
    await work(...nodes);
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

const inCooldown = detail(503, 'Provider temporarily unavailable');
const cooldownKey = (id: string): string => `aisbf:aisbf:provider_disabled:${id}`;
const served = async (node: RunningNode, model: string) => {
  const { json } = await sendChatTo(node, model);
  return typeof json === 'object' && json !== null && 'model' in json ? json.model : json;
};

describe('cooldown', () => {
  test('two failed direct calls disable a provider on every node, for 300 s; the key lives a minute longer', async () => {
    await withNodes(2, {}, async (first, second) => {
      if (!first || !second) throw new Error('two nodes are wanted');
      await sendChatTo(first, 'ol3/fail500');
      expect(await cluster.redis.command('EXISTS', cooldownKey('ol3'))).toBe(0);
      expect(await sendChatTo(first, 'ol3/fail500')).toMatchObject({ status: 500 });
      expect(await sendChatTo(first, 'ol3/m1')).toMatchObject(inCooldown);
      expect(await sendChatTo(second, 'ol3/m1')).toMatchObject(inCooldown);
      const ttl = Number(await cluster.redis.command('TTL', cooldownKey('ol3')));
      expect(ttl).toBeGreaterThan(340);
      expect(ttl).toBeLessThanOrEqual(360);
      expect(String(await cluster.redis.command('GET', cooldownKey('ol3')))).toMatch(/^\0\d{10}(\.\d+)?$/);
    });
  });

  test('one failure on each of two nodes disables nothing', async () => {
    await withNodes(2, {}, async (first, second) => {
      if (!first || !second) throw new Error('two nodes are wanted');
      await sendChatTo(first, 'ol3/fail500');
      await sendChatTo(second, 'ol3/fail500');
      expect(await sendChatTo(first, 'ol3/m1')).toMatchObject({ status: 200 });
    });
  });

  test('a node that has seen a cooldown keeps it after the key is deleted, and other nodes do not', async () => {
    await withNodes(2, {}, async (first, second) => {
      if (!first || !second) throw new Error('two nodes are wanted');
      await sendChatTo(first, 'rotation/fo500');
      await cluster.redis.command('DEL', cooldownKey('ol3'));
      expect(await sendChatTo(first, 'ol3/m1')).toMatchObject(inCooldown);
      expect(await sendChatTo(second, 'ol3/m1')).toMatchObject({ status: 200 });
    });
  });

  test('a cached response is served during a cooldown, which lasts for default_error_cooldown', async () => {
    await withNodes(1, { cooldownSeconds: 1 }, async (node) => {
      if (!node) throw new Error('a node is wanted');
      const before = await sendChatTo(node, 'ol3/m1', { content: 'k' });
      await sendChatTo(node, 'rotation/fo500');
      expect(await sendChatTo(node, 'ol3/m1')).toMatchObject(inCooldown);
      expect(await sendChatTo(node, 'ol3/m1', { content: 'k' })).toMatchObject({ status: 200, json: before.json });
      await expect.poll(async () => (await sendChatTo(node, 'ol3/m1')).status, { timeout: 10_000 }).toBe(200);
      expect(await cluster.redis.command('EXISTS', cooldownKey('ol3'))).toBe(0);
    });
  });

  test('a refused request does not count in a rotation, a failed stream counts three times', async () => {
    await withNodes(1, {}, async (node) => {
      if (!node) throw new Error('a node is wanted');
      await sendChatTo(node, 'rotation/fo400');
      await sendChatTo(node, 'rotation/fo400');
      expect(await sendChatTo(node, 'ol1/m1')).toMatchObject({ status: 200 });
      await sendChatTo(node, 'kiA/fail400', { more: { stream: true } });
      expect(await sendChatTo(node, 'kiA/m1')).toMatchObject(inCooldown);
    });
  });

  test("a user's provider never enters a cooldown", async () => {
    await withNodes(1, {}, async (node) => {
      if (!node) throw new Error('a node is wanted');
      for (const _ of [1, 2, 3])
        expect(await sendChatTo(node, 'user-provider/deadk', asRoot)).toMatchObject(detail(500, 'Connection error.'));
    });
  });
});

describe('rotations', () => {
  test('equal weights alternate from the first member on each node, and unequal weights are priorities', async () => {
    await withNodes(2, {}, async (first, second) => {
      if (!first || !second) throw new Error('two nodes are wanted');
      expect([await served(first, 'rotation/rr'), await served(first, 'rotation/rr')]).toEqual(['ol1/m1', 'ol2/m1']);
      expect(await served(second, 'rotation/rr')).toBe('ol1/m1');
      expect([await served(first, 'rotation/prio'), await served(first, 'rotation/prio')]).toEqual(['ol1/m1', 'ol1/m1']);
    });
  });

  test('two nodes share cached responses', async () => {
    await withNodes(2, {}, async (first, second) => {
      if (!first || !second) throw new Error('two nodes are wanted');
      const one = await sendChatTo(first, 'rotation/rr', { content: 'shared' });
      expect(await sendChatTo(second, 'rotation/rr', { content: 'shared' })).toEqual(one);
    });
  });
});

describe('requests to an upstream', () => {
  test('contain only the fields that the release passes on', async () => {
    await withNodes(1, {}, async (node) => {
      if (!node) throw new Error('a node is wanted');
      await sendChatTo(node, 'kiA/m1', {
        content: 'x',
        more: { max_tokens: 7, temperature: 0.5, top_p: 0.1, seed: 1, stop: ['a'], user: 'u' },
      });
      const sent: unknown = JSON.parse(cluster.upstreams[0].last().split(' ').slice(1).join(' '));
      const messages = [{ role: 'user', content: 'x' }];
      expect(sent).toEqual({ model: 'm1', messages, temperature: 0.5, stream: false, max_tokens: 7 });
    });
  });

  test('go through the forward proxy of the environment, with absolute URLs', async () => {
    const sent: string[] = [];
    const proxy = createServer((request, response) => {
      sent.push(request.url ?? '');
      const onward = httpRequest(request.url ?? '', { method: request.method, headers: request.headers }, (received) => {
        response.writeHead(received.statusCode ?? 502, received.headers);
        received.pipe(response);
      });
      request.pipe(onward);
    });
    proxy.listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const address = proxy.address();
    const url = typeof address === 'object' && address !== null ? `http://127.0.0.1:${address.port}` : '';
    try {
      await withNodes(1, { env: { HTTP_PROXY: url, http_proxy: url } }, async (node) => {
        if (!node) throw new Error('a node is wanted');
        expect(await sendChatTo(node, 'ol1/m1')).toMatchObject({ status: 200 });
        expect(await sendChatTo(node, 'kiA/m1', { more: { stream: true } })).toMatchObject({ status: 200 });
        const base = `http://${cluster.upstreams[0].address}`;
        expect(sent).toEqual([`${base}/api/tags`, `${base}/api/generate`, `${base}/v1/chat/completions`]);
      });
    } finally {
      proxy.closeAllConnections();
      proxy.close();
    }
  });
});

describe('client rate limits', () => {
  test('are counted for each node, return the time to wait, and exempt /health', async () => {
    const limited = { client_rate_limiting: { enabled: true, api: { requests_per_minute: 2, requests_per_hour: 0 } } };
    await withNodes(1, { aisbf: limited }, async (node) => {
      if (!node) throw new Error('a node is wanted');
      await read(node, '/api/rotations');
      await read(node, '/api/rotations');
      const refused = await read(node, '/api/rotations');
      expect(refused).toMatchObject({ status: 429, json: { error: 'Too many requests' } });
      expect(refused.headers).toEqual({ 'retry-after': expect.stringMatching(/^(59|60)$/) });
      expect(await read(node, '/health')).toMatchObject({ status: 200 });
      expect(await read(node, '/api/rotations', 'global-2')).toMatchObject({ status: 200 });
    });
  });
});
