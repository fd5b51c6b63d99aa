import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { noteAndCompare } from '../support/note.js';
import { parsed, type Response, type Subject } from '../support/subject.js';
import type { Users } from '../support/users.js';

const BROKEN = { status: 500, text: 'Internal Server Error' };
const DETAIL = z.object({ detail: z.string() });

/** Tests embeddings, speech, images and transcriptions (docs/internals/aisbf 1.8, 12.B 4, 12.B 5, 12.B 7). */
export function otherCallsContract(subject: () => Subject, users: Users = 'users'): void {
  const call = (path: string, model: string, as = 'ops'): Promise<Response> =>
    subject().post(path, { model, input: 'hello', prompt: 'hello', voice: 'any' }, as);

  describe('calls other than chats', () => {
    it.each([
      ['/api/v1/embeddings', 'alpha'],
      ['/api/v1/embeddings', 'beta'],
      ['/api/v1/audio/speech', 'alpha'],
      ['/api/v1/audio/speech', 'beta'],
      ['/api/v1/images/generations', 'alpha'],
      ['/api/v1/images/generations', 'beta'],
    ] as const)('%s of %s fails without reaching the provider', async (path, provider) => {
      const before = await subject().lab.upstreams.count(provider);
      const { status, json } = await call(path, `${provider}/chat-model`);
      const { detail } = DETAIL.parse(json);
      expect(status).toBe(500);
      expect(detail).toMatch(/^'\w+Handler' object has no attribute 'handle_\w+'$/);
      expect(await subject().lab.upstreams.count(provider)).toBe(before);
      await subject().waitForRecovery(provider);
      noteAndCompare(subject(), `${status} ${detail}`);
    });

    it('three such calls put a healthy provider into cooldown on every node', async () => {
      const { second } = subject();
      for (let turn = 0; turn < 3; turn += 1) expect((await call('/api/v1/embeddings', 'rests-by-calls/chat-model')).status).toBe(500);
      expect((await subject().chat({ model: 'rests-by-calls/chat-model', on: second })).status).toBe(503);
    });

    it.each(['/api/v1/embeddings', '/api/v1/audio/speech'])('%s of a rotation is broken', async (path) => {
      expect(await call(path, 'rotation/chat-quick')).toMatchObject(BROKEN);
    });

    it.each([
      ['alpha', 400, "Model must be in format 'provider/model'"],
      ['nope/chat-model', 404, 'Not found'],
    ] as const)('embeddings of %s are refused', async (model, status, detail) => {
      expect(await call('/api/v1/embeddings', model)).toMatchObject({ status, json: { detail } });
    });

    it('a transcription is broken', async () => {
      const form = new FormData();
      form.set('model', 'alpha/chat-model');
      form.set('file', new Blob(['no sound']), 'sound.wav');
      const headers = { authorization: `Bearer ${subject().token('ops')}` };
      const response = await fetch(`${subject().first.url}/api/v1/audio/transcriptions`, { method: 'POST', headers, body: form });
      expect(parsed({ status: response.status, headers: {}, text: await response.text() })).toMatchObject(BROKEN);
    });

    const passed = [
      ["of the user's own provider", 'alice-home/any-model', 'alice-home', 'any-model'],
      ['of a global provider, to a plain user', 'beta/chat-model', 'beta', 'chat-model'],
    ] as const;
    it.each(users === 'users' ? passed : [])("on a user's path embeddings %s are passed through", async (_whose, model, provider, sent) => {
      const before = await subject().lab.upstreams.count(provider);
      const response = await call('/api/u/alice/embeddings', model, 'alice');
      expect(response).toMatchObject({ status: 200, json: { object: 'list', model: sent, data: [{ object: 'embedding', index: 0 }] } });
      expect((await subject().lab.upstreams.count(provider)) - before).toBe(1);
    });
  });
}
