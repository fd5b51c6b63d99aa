import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { noteAndCompare } from '../support/note.js';
import type { Subject } from '../support/subject.js';

const BROKEN = { status: 500, text: 'Internal Server Error' };

/** Tests the defects of every release so far that no other topic covers (docs/internals/aisbf 12.B 1, 12.B 6, 12.B 11). */
export function shippedContract(subject: () => Subject): void {
  describe('broken as shipped', () => {
    it('a provider of type openai is configured but missing from the model listings', async () => {
      expect((await subject().get('/')).json).toMatchObject({ providers: expect.arrayContaining(['contract-openai']) });
      expect((await subject().get('/api/models')).text).not.toContain('contract-openai');
    });

    it('a provider of type openai fails every chat, and its health gives the reason', async () => {
      expect(await subject().chat({ model: 'contract-openai/chat-model' })).toMatchObject(BROKEN);
      const { json } = await subject().get('/api/v1/providers/health', 'ops');
      const { status, detail } = z
        .looseObject({ 'contract-openai': z.looseObject({ status: z.string(), detail: z.string() }) })
        .parse(json)['contract-openai'];
      noteAndCompare(subject(), `${status}: ${detail}`);
    });

    it('/api/v1/completions responds 500', async () => {
      expect(await subject().post('/api/v1/completions', { model: 'alpha/chat-model', prompt: 'hello' })).toMatchObject(BROKEN);
    });

    it('a node serves other requests while it waits for an ollama provider', async () => {
      const { lab } = subject();
      const chat = await startHangingChat('alpha');
      const health = await subject().get('/health', 'ops');
      const done = chat.done();
      await lab.upstreams.revert();
      expect([health.status, done]).toEqual([200, false]);
      expect((await chat.answer).status).toBe(200);
    });

    it('a node serves no other request while it waits for a kilo provider', async () => {
      const { lab, second } = subject();
      const chat = await startHangingChat('beta');
      const health = track(subject().get('/health', 'ops'));
      // The test waits for as long as the other node needs for 20 responses.
      for (let turn = 0; turn < 20; turn += 1) expect((await subject().get('/health', 'ops', second)).status).toBe(200);
      const done = health.done();
      await lab.upstreams.revert();
      expect(done).toBe(false);
      expect([(await health.answer).status, (await chat.answer).status]).toEqual([200, 200]);
    });
  });

  function track<T>(response: Promise<T>): { readonly answer: Promise<T>; done(): boolean } {
    let settled = false;
    const both = response.finally(() => {
      settled = true;
    });
    return { answer: both, done: () => settled };
  }

  /** Starts a chat, and returns when it has reached the provider. The provider hangs until its behaviour is reverted. */
  async function startHangingChat(provider: string) {
    const { upstreams } = subject().lab;
    const before = await upstreams.count(provider);
    await upstreams.behave(provider, { kind: 'hang' });
    const chat = track(subject().chat({ model: `${provider}/chat-model` }));
    await expect.poll(() => upstreams.count(provider), { timeout: 30_000 }).toBeGreaterThan(before);
    return chat;
  }
}
