import { randomUUID } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cacheKey } from '../../../packages/aisbf-check/src/contracts/cache-key.js';
import type { NodeSetup } from '../../../packages/lab/src/generated-files/node-files.js';
import type { Subject } from '../support/subject.js';

/** Tests the settings that each node takes from its own aisbf.json (docs/internals/aisbf 2, 5, 9). It restarts the second node. */
export function settingsContract(subject: () => Subject): void {
  const restartedWith = (change: (setup: NodeSetup) => NodeSetup): void => {
    beforeAll(async () => {
      const { second } = subject();
      second.setup.put('settings', change);
      await second.restart();
    });
    afterAll(async () => {
      const { second } = subject();
      second.setup.drop('settings');
      await second.restart();
    });
  };
  const limits = {
    enabled: true,
    api: { requests_per_minute: 6, requests_per_hour: 1000 },
    general: { requests_per_minute: 100, requests_per_hour: 1000 },
  };

  describe('settings of one node: another cache prefix, a TTL of 7 s and client rate limits', () => {
    restartedWith(({ aisbf, ...setup }) => ({
      ...setup,
      aisbf: {
        ...aisbf,
        client_rate_limiting: limits,
        response_cache: { ...aisbf.response_cache, redis_key_prefix: 'contract:other:', ttl: 7 },
      },
    }));

    it('its cache entries have that prefix and TTL', async () => {
      const { lab, second } = subject();
      const prompt = randomUUID();
      const key = `contract:other:${cacheKey({ endpoint: 'http://alpha.internal', model: 'chat-model', messages: [{ role: 'user', content: prompt }] })}`;
      expect((await subject().chat({ model: 'alpha/chat-model', prompt, on: second })).status).toBe(200);
      const ttl = Number(await lab.redis.command('TTL', key));
      expect(ttl).toBeGreaterThan(0);
      expect(ttl).toBeLessThanOrEqual(7);
    });

    it('it gets no cached response of other nodes', async () => {
      const { lab, first, second } = subject();
      const prompt = randomUUID();
      const before = await lab.upstreams.count('beta');
      for (const on of [first, second]) expect((await subject().chat({ model: 'beta/chat-model', prompt, on })).status).toBe(200);
      expect((await lab.upstreams.count('beta')) - before).toBe(2);
    });

    it('a client over the limit gets the time to wait, while /health and the other node are not limited', async () => {
      const { first, second } = subject();
      const sent: number[] = [];
      let refused = await subject().get('/api/rotations', 'ops', second);
      for (; refused.status === 200 && sent.length < 10; refused = await subject().get('/api/rotations', 'ops', second))
        sent.push(refused.status);
      expect(refused).toMatchObject({ status: 429, json: { error: 'Too many requests', retry_after: expect.any(Number) } });
      expect(Number(refused.headers['retry-after'])).toBeGreaterThan(0);
      expect((await subject().get('/health', 'ops', second)).status).toBe(200);
      expect((await subject().get('/api/rotations', 'ops', first)).status).toBe(200);
    });
  });

  describe('settings of one node: authentication off', () => {
    restartedWith(({ aisbf, ...setup }) => ({ ...setup, aisbf: { ...aisbf, auth: { ...aisbf.auth, enabled: false } } }));

    it.each([
      ['a request without a token', undefined],
      ['a global token', 'ops'],
      ['a user', 'alice'],
    ])('accepts %s', async (_who, as) => {
      const { second } = subject();
      expect(await subject().get('/health', as, second)).toMatchObject({ status: 200, json: { status: 'ok' } });
    });

    it('knows no users, so their listings require authentication', async () => {
      const { second } = subject();
      expect(await subject().get('/api/u/alice/models', 'alice', second)).toMatchObject({
        status: 401,
        json: { error: 'Authentication required. Use a valid API token.' },
      });
    });
  });

  describe('settings of one node: a malformed rotations.json', () => {
    restartedWith((setup) => ({ ...setup, rotationsText: '{"rotations": {' }));

    it('is set aside, and the node runs without rotations', async () => {
      const { first, second, lab } = subject();
      expect(await readdir(join(second.home, '.aisbf'))).toContainEqual(expect.stringMatching(/^rotations\.json\.corrupted\.\d+$/));
      expect((await subject().get('/', undefined, second)).json).toMatchObject({ rotations: [] });
      expect((await subject().get('/', undefined, first)).json).toMatchObject({
        rotations: expect.arrayContaining(lab.spec.rotations.map(({ id }) => id)),
      });
    });

    it('rejects a rotation with an empty list of names, and serves other routes', async () => {
      const { second } = subject();
      expect(await subject().chat({ model: 'rotation/chat-quick', on: second })).toMatchObject({
        status: 400,
        json: { detail: "Rotation 'chat-quick' not found. Available: []" },
      });
      expect((await subject().chat({ model: 'alpha/chat-model', on: second })).status).toBe(200);
    });
  });
}
