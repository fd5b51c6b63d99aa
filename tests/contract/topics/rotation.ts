import { describe, expect, it } from 'vitest';
import { completion, type Subject, servedBy } from '../support/subject.js';

/**
 * Tests order, failover and cooldown (docs/internals/aisbf 1.7, 5.4, 8). The cooldown of the lab's providers lasts 6 s here, and that of
 * the `rests-` providers outlasts the suite.
 */
export function rotationContract(subject: () => Subject): void {
  describe('rotation', () => {
    it('members with equal weights alternate, starting with the first in each process', async () => {
      const order: string[] = [];
      for (let turn = 0; turn < 4; turn += 1) order.push(servedBy(await subject().chat({ model: 'rotation/contract-turns' })));
      expect(order).toEqual(['alpha', 'beta', 'gamma', 'alpha']);
    });

    it('a weight is a priority: the highest always serves', async () => {
      for (let turn = 0; turn < 3; turn += 1) expect(servedBy(await subject().chat({ model: 'rotation/chat-thorough' }))).toBe('gamma');
    });

    it.each([
      ['an error', { kind: 'status', status: 500 }, 'rests-by-error'],
      ['a refused connection', { kind: 'refuse' }, 'rests-refused'],
    ] as const)('%s of the first member causes a failover, and a cooldown on every node', async (_what, behaviour, first) => {
      const { lab, second } = subject();
      await lab.upstreams.behave('gamma', behaviour);
      const response = await subject().chat({ model: `rotation/${first}` });
      const elsewhere = await subject().chat({ model: `${first}/chat-model`, on: second });
      await lab.upstreams.revert();
      expect(servedBy(response)).toBe('alpha');
      expect(elsewhere.status).toBe(503);
    });

    it('the cooldown is a key in Redis under the prefix of the cache', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('gamma', { kind: 'status', status: 500 });
      await subject().chat({ model: 'rotation/chat-thorough' });
      await lab.upstreams.revert();
      const key = `${lab.spec.environments.production.cachePrefix}aisbf:provider_disabled:gamma`;
      const ttl = Number(await lab.redis.command('TTL', key));
      expect(ttl).toBeGreaterThan(0);
      // The key lives 60 seconds longer than the cooldown.
      expect(ttl).toBeLessThanOrEqual(66);
      // The cooldown ends by itself on every node.
      await subject().waitForRecovery('gamma');
    });

    it('if all members fail, the response is 429 with an error in the form of a completion', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('gamma', { kind: 'status', status: 500 });
      const response = await subject().chat({ model: 'rotation/rests-alone' });
      const resting = await subject().chat({ model: 'rotation/rests-alone' });
      await lab.upstreams.revert();
      for (const one of [response, resting]) {
        expect(one.status).toBe(429);
        expect(completion.parse(one.json)).toMatchObject({ aisbf_error: true, rotation_id: 'rests-alone', usage: { prompt_tokens: 0 } });
      }
      expect(response.json).toMatchObject({ attempted_models: expect.anything(), max_retries: 5 });
    });

    it.each([
      ['alpha', 'rests-like-alpha'],
      ['beta', 'rests-like-beta'],
    ] as const)('two failed direct calls to %s start a cooldown, and the next gets 503', async (provider, spare) => {
      const { lab } = subject();
      await lab.upstreams.behave(provider, { kind: 'status', status: 500 });
      const model = `${spare}/chat-model`;
      const failed = [await subject().chat({ model }), await subject().chat({ model })];
      const resting = await subject().chat({ model });
      await lab.upstreams.revert();
      for (const one of failed)
        expect(one).toMatchObject({ status: subject().statusAfter(500), json: { detail: expect.stringContaining('500') } });
      expect(resting.status).toBe(503);
    });

    it('malformed JSON from an upstream is a failed call', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('alpha', { kind: 'broken-json' });
      const response = await subject().chat({ model: 'alpha/chat-model' });
      await lab.upstreams.revert();
      expect(response.status).toBe(500);
      await subject().waitForRecovery('alpha');
    });
  });
}
