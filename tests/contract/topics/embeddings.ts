import { describe, expect, it } from 'vitest';
import type { Subject } from '../support/subject.js';
import { itForUsers, type Users } from '../support/users.js';

/** Tests how embeddings affect a provider's cooldown (docs/internals/aisbf 1.8). */
export function embeddingsContract(subject: () => Subject, users: Users): void {
  const embedAsAlice = (provider: string) => subject().post('/api/u/alice/embeddings', { model: `${provider}/embed`, input: 'a' }, 'alice');
  const chatStatus = async (provider: string) => (await subject().chat({ model: `${provider}/chat-model` })).status;

  async function failGlobally(provider: string, times: number): Promise<void> {
    for (let call = 0; call < times; call += 1) {
      expect((await subject().post('/api/v1/embeddings', { model: `${provider}/embed`, input: 'a' })).status).toBe(500);
    }
  }

  describe('embeddings and the cooldown', () => {
    it('two calls of /api/v1/embeddings start no cooldown, and a chat resets their count', async () => {
      for (let round = 0; round < 2; round += 1) {
        await failGlobally('rests-by-embeddings', 2);
        expect(await chatStatus('rests-by-embeddings')).toBe(200);
      }
    });

    itForUsers(users)("failures on a user's path are passed through and start no cooldown", async () => {
      const { upstreams } = subject().lab;
      const before = await upstreams.count('gamma');
      await upstreams.behave('gamma', { kind: 'status', status: 500 });
      for (let call = 0; call < 4; call += 1) {
        expect(await embedAsAlice('rests-by-embeddings')).toMatchObject({ status: 500, json: { error: { message: 'gamma answers 500' } } });
      }
      await upstreams.revert();
      expect((await upstreams.count('gamma')) - before).toBe(4);
      expect(await chatStatus('rests-by-embeddings')).toBe(200);
    });

    itForUsers(users)("a user's path ignores a cooldown, which /api/v1/embeddings respects", async () => {
      await failGlobally('rests-by-embeddings', 3);
      expect(await chatStatus('rests-by-embeddings')).toBe(503);
      expect((await subject().post('/api/v1/embeddings', { model: 'rests-by-embeddings/embed', input: 'a' })).status).toBe(503);
      expect(await embedAsAlice('rests-by-embeddings')).toMatchObject({
        status: 200,
        json: { data: [{ embedding: expect.objectContaining({ length: 768 }) }] },
      });
    });
  });
}
