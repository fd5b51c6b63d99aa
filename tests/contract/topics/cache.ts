import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { cacheKey } from '../../../packages/aisbf-check/src/contracts/cache-key.js';
import { completion, type Subject } from '../support/subject.js';
import type { Users } from '../support/users.js';

const text = (response: { readonly json: unknown }): string => completion.parse(response.json).choices[0].message.content;

/** Tests the key, prefix, TTL and sharing of the response cache (docs/internals/aisbf 5.3). */
export function cacheContract(subject: () => Subject, users: Users = 'users'): void {
  const keyOf = (endpoint: string, model: string, prompt: string, more: object = {}): string => {
    const { responsePrefix } = subject().lab.spec.environments.production;
    return responsePrefix + cacheKey({ endpoint, model, messages: [{ role: 'user', content: prompt }], ...more });
  };
  const isCached = async (key: string): Promise<boolean> => Number(await subject().lab.redis.command('EXISTS', key)) === 1;

  describe('response cache', () => {
    it.each([
      ['an ollama provider', 'alpha/chat-model', 'http://alpha.internal', 'chat-model', {}, {}],
      ['a kilo provider', 'beta/chat-model', 'http://beta.internal/v1', 'chat-model', {}, {}],
      ['a rotation', 'rotation/chat-thorough', '', 'chat-thorough', {}, {}],
      ['an autoselect', 'autoselect/chat-default', '', 'chat-default', {}, {}],
      ['a temperature', 'alpha/chat-model', 'http://alpha.internal', 'chat-model', { temperature: 0.7 }, { temperature: 0.7 }],
      ['a limit', 'alpha/chat-model', 'http://alpha.internal', 'chat-model', { max_tokens: 9 }, { maxTokens: 9 }],
    ] as const)(
      'the response for %s is cached under the predicted key with the configured TTL',
      async (_name, model, endpoint, bare, more, parts) => {
        const prompt = randomUUID();
        expect((await subject().chat({ model, prompt, more })).status).toBe(200);
        const key = keyOf(endpoint, bare, prompt, parts);
        const ttl = Number(await subject().lab.redis.command('TTL', key));
        const { responseTtl } = subject().lab.spec;
        expect(ttl, key).toBeGreaterThan(responseTtl - 30);
        expect(ttl).toBeLessThanOrEqual(responseTtl);
      },
    );

    it('another node serves a cached response to any caller; the key ignores the seed but not the prompt', async () => {
      const { lab, second } = subject();
      const prompt = randomUUID();
      const model = 'beta/chat-model';
      const first = await subject().chat({ model, prompt });
      const count = await lab.upstreams.count('beta');
      expect(text(await subject().chat({ model, prompt, on: second }))).toBe(text(first));
      const anybody = users === 'users' ? 'admin' : 'ops';
      expect(text(await subject().chat({ model, prompt, as: anybody, on: second }))).toBe(text(first));
      expect(text(await subject().chat({ model, prompt, on: second, more: { seed: 7, temperature: 0.9 } }))).toBe(text(first));
      expect(await lab.upstreams.count('beta')).toBe(count);
      expect(text(await subject().chat({ model, prompt: `${prompt}?`, on: second }))).not.toBe(text(first));
    });

    it('chats that differ only in an image share a response, even between callers', async ({ skip }) => {
      skip(subject().has('media-in-cache-key'), 'the key of this release holds the image');
      const question = { type: 'text', text: randomUUID() };
      const replyTo = async (image: string, as: string) => {
        const content = [question, { type: 'image_url', image_url: { url: `data:image/png;base64,${image}` } }];
        return text(await subject().chat({ model: 'beta/chat-model', as, more: { messages: [{ role: 'user', content }] } }));
      };
      const first = await replyTo('AAAA', 'ops');
      expect(await replyTo('BBBB', users === 'users' ? 'admin' : 'ops')).toBe(first);
    });

    it('the key holds white space at the end of a prompt, and None for a message without content', async () => {
      const content = `${randomUUID()} \n `;
      const messages = [{ role: 'assistant' }, { role: 'user', content }];
      expect((await subject().chat({ model: 'beta/chat-model', more: { messages } })).status).toBe(200);
      const asInKey = messages.map((message) => ({ content: 'None', ...message }));
      expect(await isCached(keyOf('http://beta.internal/v1', 'chat-model', '', { messages: asInKey }))).toBe(true);
    });

    it('neither a stream nor a failed call is cached', async () => {
      const { lab } = subject();
      const [streamed, failed] = [randomUUID(), randomUUID()];
      await subject().chat({ model: 'beta/chat-model', prompt: streamed, more: { stream: true } });
      expect(await isCached(keyOf('http://beta.internal/v1', 'chat-model', streamed))).toBe(false);
      await lab.upstreams.behave('alpha', { kind: 'status', status: 400 });
      await subject().chat({ model: 'alpha/chat-model', prompt: failed });
      await lab.upstreams.revert();
      expect(await isCached(keyOf('http://alpha.internal', 'chat-model', failed))).toBe(false);
      await subject().waitForRecovery('alpha');
    });

    it('a cached response is served while its provider is in cooldown', async () => {
      const { lab } = subject();
      const prompt = randomUUID();
      const first = await subject().chat({ model: 'rests-cached/chat-model', prompt });
      await lab.upstreams.behave('gamma', { kind: 'status', status: 500 });
      for (let turn = 0; turn < 2; turn += 1) await subject().chat({ model: 'rests-cached/chat-model' });
      const [cached, other] = [
        await subject().chat({ model: 'rests-cached/chat-model', prompt }),
        await subject().chat({ model: 'rests-cached/chat-model' }),
      ];
      await lab.upstreams.revert();
      expect(text(cached)).toBe(text(first));
      expect(other.status).toBe(503);
    });
  });
}
