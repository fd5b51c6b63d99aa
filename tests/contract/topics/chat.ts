import { describe, expect, it } from 'vitest';
import { chatStatusWith, STATUS_BY_CONTENT_TYPE } from '../support/content-types.js';
import { completion, type Subject, servedBy } from '../support/subject.js';
import { itForUsers, type Users } from '../support/users.js';

/** Tests a chat for each kind of route, and the chats that are rejected (docs/internals/aisbf 1.5, 1.6). */
export function chatContract(subject: () => Subject, users: Users = 'users'): void {
  describe('chat', () => {
    const chats = [
      ['a provider of type ollama', 'alpha/chat-model', 'ops', 'alpha', 'alpha/chat-model'],
      ['a provider of type kilo', 'beta/chat-model', 'ops', 'beta', 'chat-model'],
      ['a rotation', 'rotation/support-private-rotation', 'ops', 'alpha', 'alpha/chat-model'],
      ['a rotation of a kilo provider', 'rotation/coding-quick', 'ops', 'beta', 'chat-model'],
      ['an autoselect', 'autoselect/chat-default', 'ops', 'alpha', 'alpha/chat-model'],
      ['an autoselect that chooses a kilo provider', 'autoselect/coding-default', 'ops', 'beta', 'chat-model'],
      ['a global provider on the path of role admin', 'gamma/chat-model', 'admin', 'gamma', 'gamma/chat-model'],
      ['a global rotation on the path of role admin', 'rotation/chat-thorough', 'admin', 'gamma', 'gamma/chat-model'],
      ['a global autoselect on the path of role admin', 'autoselect/chat-default', 'admin', 'alpha', 'alpha/chat-model'],
      ["a user's own provider", 'user-provider/alice-home', 'alice', 'alice-home', 'alice-home/alice-home'],
    ] as const;
    const applicable = chats.filter(([, , as]) => as === 'ops' || users === 'users');
    it.each(applicable)('%s completes a chat', async (_name, model, as, provider, answered) => {
      const response = await subject().chat({ model, as });
      expect(response.status).toBe(200);
      expect(completion.parse(response.json)).toMatchObject({ model: answered, usage: { total_tokens: 8 } });
      expect(servedBy(response)).toBe(provider);
    });

    it.each(STATUS_BY_CONTENT_TYPE)('a chat with the content type %s gets %i', async (type, status) => {
      expect(await chatStatusWith(type, subject().lab.clientOptions())).toBe(status);
    });

    it('a stream of a kilo provider is complete and ends with [DONE]', async () => {
      const { status, headers, text } = await subject().chat({ model: 'beta/chat-model', more: { stream: true } });
      expect(status).toBe(200);
      expect(headers['content-type']).toMatch(/^text\/event-stream/);
      const lines = text.split('\n').filter((line) => line !== '');
      expect(lines.at(-1)).toBe('data: [DONE]');
      expect(text).toMatch(/"finish_reason": ?"stop"/);
    });

    it.each([
      ['no separator', 'alpha', "Model must be in format 'provider/model', 'rotation/name', or 'autoselect/name'", 400],
      ['a colon', 'rotation:chat-quick', "Model must be in format 'provider/model', 'rotation/name', or 'autoselect/name'", 400],
      ['an unknown provider', 'nope/chat-model', 'Not found', 404],
    ] as const)('%s is refused', async (_name, model, detail, status) => {
      expect(await subject().chat({ model })).toMatchObject({ status, json: { detail } });
    });

    it('an unknown rotation or autoselect is rejected with the available names', async () => {
      const { second } = subject();
      const { rotations, autoselects } = subject().lab.spec;
      const list = (items: readonly { readonly id: string }[]) => `[${items.map(({ id }) => `'${id}'`).join(', ')}]`;
      expect(await subject().chat({ model: 'rotation/nope', on: second })).toMatchObject({
        status: 400,
        json: { detail: `Rotation 'nope' not found. Available: ${list(rotations)}` },
      });
      expect(await subject().chat({ model: 'autoselect/nope', on: second })).toMatchObject({
        status: 400,
        json: { detail: `Autoselect 'nope' not found. Available: ${list(autoselects)}` },
      });
    });

    itForUsers(users)("a user's chat with an unknown or a global route is rejected", async () => {
      expect(await subject().chat({ model: 'user-provider/nope', as: 'alice' })).toMatchObject({
        status: 400,
        json: { detail: "User provider 'nope' not found. Available: ['alice-home']" },
      });
      expect((await subject().chat({ model: 'rotation/chat-quick', as: 'alice' })).json).toMatchObject({
        detail: expect.stringContaining('Global configurations are only available to admin users.'),
      });
    });

    it('an invalid body is rejected with the location of the error', async () => {
      const response = await subject().post('/api/v1/chat/completions', { model: 'alpha/chat-model' });
      expect(response).toMatchObject({
        status: 422,
        json: { detail: [{ type: 'missing', loc: ['body', 'messages'] }], body: { model: 'alpha/chat-model' } },
      });
    });
  });
}
