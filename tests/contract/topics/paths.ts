import { describe, expect, it } from 'vitest';
import { completion, type Subject, servedBy } from '../support/subject.js';

const messages = [{ role: 'user', content: 'paths' }];
const BROKEN = { status: 500, text: 'Internal Server Error' };

/** Tests the other chat endpoints, and token scopes (docs/internals/aisbf 1.5, 1.6, 12.B 2, 12.B 3). */
export function pathsContract(subject: () => Subject): void {
  describe('paths', () => {
    it("a provider's own path ignores the part of the model before the first slash", async () => {
      const response = await subject().post('/api/gamma/chat/completions', { model: 'anything/chat-model', messages });
      expect(servedBy(response)).toBe('gamma');
    });

    it('the path of an unknown provider is refused', async () => {
      const response = await subject().post('/api/nope/chat/completions', { model: 'anything/chat-model', messages });
      expect(response).toMatchObject({ status: 400, json: { detail: 'Provider nope not found' } });
    });

    it.each([
      ['/api/rotations/chat/completions', 'chat-thorough', 'gamma'],
      ['/api/autoselect/chat/completions', 'chat-default', 'alpha'],
    ] as const)('%s takes the bare name', async (path, model, provider) => {
      expect(servedBy(await subject().post(path, { model, messages }))).toBe(provider);
    });

    it.each(['autoselections/chat-default', 'rotations/chat-thorough'])('%s is accepted too', async (model) => {
      expect(completion.safeParse((await subject().chat({ model })).json).success).toBe(true);
    });

    it('a user-provider model with a further segment is treated as a market model and not found', async () => {
      expect(await subject().chat({ model: 'user-provider/alice-home/chat-model', as: 'alice' })).toMatchObject({
        status: 404,
        json: { detail: 'Not found' },
      });
    });

    it("a user's autoselect gets 500 whether it exists or not, and an unknown user rotation is rejected", async () => {
      expect(await subject().chat({ model: 'user-autoselect/nope', as: 'alice' })).toMatchObject(BROKEN);
      expect(await subject().chat({ model: 'user-rotation/nope', as: 'alice' })).toMatchObject({
        status: 400,
        json: { detail: "User rotation 'nope' not found. Available: []" },
      });
    });

    it("a user's rotation gets 500, unless a global rotation with its id has cached the response", async () => {
      const { lab, second } = subject();
      const { schema } = lab.spec.environments.production;
      await lab.mysql.root(
        `INSERT INTO ${schema}.user_rotations (user_id, rotation_id, config) SELECT id, 'chat-thorough', '{"model_name": "chat-thorough", "providers": []}' FROM ${schema}.users WHERE username = 'probe'`,
      );
      const prompt = `tenants-${process.hrtime.bigint()}`;
      const as = { model: 'user-rotation/chat-thorough', as: 'probe', prompt, on: second };
      const before = await subject().chat(as);
      const global = await subject().chat({ model: 'rotation/chat-thorough', prompt });
      const after = await subject().chat(as);
      await lab.mysql.root(`DELETE FROM ${schema}.user_rotations WHERE rotation_id = 'chat-thorough'`);
      expect(before).toMatchObject(BROKEN);
      expect(after.status).toBe(200);
      expect(after.json).toEqual(global.json);
    });
  });

  describe('scopes', () => {
    const scoped = async (scope: string, path: string): Promise<unknown> => {
      const { lab } = subject();
      const { schema } = lab.spec.environments.production;
      const set = (to: string) =>
        lab.mysql.root(`UPDATE ${schema}.user_api_tokens SET scope = ? WHERE token = ?`, [to, subject().token('bob')]);
      await set(scope);
      const response = await subject().get(path, 'bob');
      await set('both');
      return response;
    };

    it.each([
      ['api', '/mcp/u/bob/tools', 'This token does not have MCP access.'],
      ['mcp', '/api/u/bob/none/models', 'This token does not have API access.'],
    ])('a token of scope %s is refused at %s', async (scope, path, error) => {
      expect(await scoped(scope, path)).toMatchObject({ status: 403, json: { error } });
    });

    it('revoking and restoring a token take effect at once', async () => {
      const { lab, second } = subject();
      const { schema } = lab.spec.environments.production;
      const set = (to: number) =>
        lab.mysql.root(`UPDATE ${schema}.user_api_tokens SET is_active = ? WHERE token = ?`, [to, subject().token('bob')]);
      await set(0);
      const revoked = await subject().get('/health', 'bob', second);
      await set(1);
      expect(revoked).toMatchObject({ status: 403, json: { error: 'Invalid authentication token' } });
      expect((await subject().get('/health', 'bob', second)).text).toContain('User tokens cannot access');
    });

    it('MySQL compares tokens without regard to case', async () => {
      expect((await subject().getWithToken('/health', subject().token('bob').toUpperCase())).text).toContain('User tokens cannot access');
    });
  });
}
