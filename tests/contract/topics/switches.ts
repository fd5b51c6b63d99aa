import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { entry, FAILING, failWith, HEALTHY, type OwnMembers } from '../support/own-members.js';
import { type Subject, servedBy } from '../support/subject.js';

const LAST_RESORT = { last_resort: true };
const OFF = { enabled: false };
const THREE_MODELS = { models: ['m', 'other', 'third'].map((name) => ({ name, weight: 1 })) };

export const MEMBERS_WITH_SWITCHES = {
  providers: {
    steady: {},
    fails: {},
    busy: {},
    'off-by-hand': {},
    unbuilt: { type: 'openai' },
    capped: { client_rate_limit_rpm: 2 },
    'capped-hourly': { client_rate_limit_rph: 1 },
  },
  rotations: {
    'first-off': [entry('steady', 10, OFF), entry('spare', 1)],
    'off-in-quotes': [entry('steady', 10, { enabled: 'false' }), entry('spare', 1)],
    'spare-off': [entry('steady', 10), entry('spare', 1, OFF)],
    'inner-off': [{ provider_id: 'rotation', ...OFF, models: [{ name: 'steady', weight: 10 }] }, entry('spare', 1)],
    'heavy-last-resort': [entry('spare', 10, LAST_RESORT), entry('fails', 1)],
    'late-last-resort': [entry('busy', 1, THREE_MODELS), entry('spare', 1, LAST_RESORT)],
    'only-last-resort': [entry('steady', 10, OFF), entry('spare', 1, LAST_RESORT)],
  },
} satisfies OwnMembers;

/** Tests the switches of rotations, and the limits of providers, from 0.100.0 on (docs/internals/aisbf E4 to E6, E8). */
export function switchesContract(subject: () => Subject): void {
  const serverOf = async (model: string) => servedBy(await subject().chat({ model }));

  describe('switches and limits', () => {
    it.each([
      ['a disabled entry gets no chat of its rotation', 'rotation/first-off', HEALTHY],
      ['a direct chat still reaches its provider', 'steady/m', FAILING],
      ['"false" in quotes disables nothing', 'rotation/off-in-quotes', FAILING],
      ['an inner route cannot be disabled', 'rotation/inner-off', FAILING],
      ['a last resort serves if no other member is available', 'rotation/only-last-resort', HEALTHY],
      ['a member that cannot be built is skipped', 'rotation/unbuilt', HEALTHY],
    ])('%s', async (_title, model, server) => {
      expect(await serverOf(model)).toBe(server);
    });

    it('a disabled spare gets no chat after a failure either', async () => {
      const calls = await subject().lab.upstreams.count(HEALTHY);
      await failWith(subject(), 400);
      expect((await subject().chat({ model: 'rotation/spare-off' })).status).toBe(429);
      expect(await subject().lab.upstreams.count(HEALTHY)).toBe(calls);
    });

    it('a last resort serves only after the others have failed, whatever its weight', async () => {
      expect(await serverOf('rotation/heavy-last-resort')).toBe(FAILING);
      await failWith(subject(), 500);
      expect(await serverOf('rotation/heavy-last-resort')).toBe(HEALTHY);
    });

    it('a last resort gets none of the five attempts if the others use them up', async () => {
      const { lab } = subject();
      // Each 413 counts 1, and each model gets 2 attempts. So the cooldown begins in the second model, and the third one takes the fifth.
      await failWith(subject(), 413);
      const calls = await lab.upstreams.count(HEALTHY);
      expect((await subject().chat({ model: 'rotation/late-last-resort' })).status).toBe(429);
      expect(await lab.upstreams.count(HEALTHY)).toBe(calls);
    });

    it("only MCP and an administrator's listing show the switches", async () => {
      const SWITCHES = /"enabled": ?false.*"last_resort": ?true/s;
      for (const path of ['/api/rotations', '/api/rotations/only-last-resort']) {
        const { status, text } = await subject().get(path, 'ops');
        expect([status, text]).toEqual([200, expect.not.stringMatching(/"enabled"|"last_resort"/)]);
      }
      expect((await subject().get('/api/u/admin/rotations', 'admin')).text).toMatch(SWITCHES);
      expect((await subject().post('/mcp/tools/call', { name: 'list_rotations', arguments: {} })).text).toMatch(SWITCHES);
    });

    it('a manual disable stops nothing, although nodes copy it to Redis', async () => {
      const { mysql, redis, spec } = subject().lab;
      const { schema, cachePrefix } = spec.environments.production;
      const key = `${cachePrefix}aisbf:provider_manual_disabled:global:off-by-hand`;
      await mysql.root(`INSERT INTO ${schema}.provider_manual_disabled (user_id, provider_id) VALUES (NULL, 'off-by-hand')`);
      await redis.command('DEL', key);
      expect([await serverOf('off-by-hand/m'), await serverOf('rotation/off-by-hand')]).toEqual([FAILING, FAILING]);
      expect(String(await redis.command('GET', key))).toBe('\0true');
      expect((await subject().get('/api/v1/providers/health', 'ops')).json).toMatchObject({ 'off-by-hand': { status: 'ok' } });
    });

    it.each([
      ['capped', 2, 'per-minute'],
      ['capped-hourly', 1, 'per-hour'],
    ])('the limit of %s refuses direct chats on each node by itself, and no chat of a rotation', async (id, limit, period) => {
      const model = `${id}/m`;
      for (let turn = 0; turn < limit; turn += 1) expect(await serverOf(model)).toBe(FAILING);
      const { status, headers, json } = await subject().chat({ model, more: { stream: true } });
      const detail = `Provider '${id}' ${period} request limit reached. Retry in ${headers['retry-after']}s.`;
      expect([status, json]).toEqual([429, { detail }]);
      expect((await subject().chat({ model })).status).toBe(429);
      expect(await serverOf(`rotation/${id}`)).toBe(FAILING);
      expect((await subject().chat({ model, on: subject().second })).status).toBe(200);
    });

    it('chats share a cached response only if their images are equal too', async () => {
      const question = { type: 'text', text: randomUUID() };
      const calls = await subject().lab.upstreams.count(FAILING);
      for (const image of ['AAAA', 'BBBB', 'AAAA']) {
        const content = [question, { type: 'image_url', image_url: { url: `data:image/png;base64,${image}` } }];
        await subject().chat({ model: 'steady/m', more: { messages: [{ role: 'user', content }] } });
      }
      expect(await subject().lab.upstreams.count(FAILING)).toBe(calls + 2);
    });
  });
}
