import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { noteAndCompare } from '../support/note.js';
import { type Subject, servedBy } from '../support/subject.js';
import { itForUsers, type Users } from '../support/users.js';

const DETAIL = z.object({ detail: z.string() });

/** Tests the effects of a failing provider (docs/internals/aisbf 8, D4, D5, D6). Cooldowns last 6 s here. */
export function failuresContract(subject: () => Subject, users: Users = 'users'): void {
  const disabledKey = (provider: string): string =>
    `${subject().lab.spec.environments.production.cachePrefix}aisbf:provider_disabled:${provider}`;
  const isInCooldown = async (provider: string): Promise<boolean> =>
    Number(await subject().lab.redis.command('EXISTS', disabledKey(provider))) === 1;

  describe('failures', () => {
    it.each(['alpha', 'beta'])('one failed direct call to %s starts no cooldown, and a success resets the count', async (provider) => {
      const { lab } = subject();
      const model = `${provider}/chat-model`;
      for (let turn = 0; turn < 2; turn += 1) {
        await lab.upstreams.behave(provider, { kind: 'status', status: 400 });
        expect((await subject().chat({ model })).status).toBe(subject().statusAfter(400));
        await lab.upstreams.revert();
        expect(await isInCooldown(provider)).toBe(false);
        expect((await subject().chat({ model })).status).toBe(200);
      }
    });

    it('each node counts failures separately', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('gamma', { kind: 'status', status: 400 });
      for (const on of lab.nodes) expect((await subject().chat({ model: 'gamma/chat-model', on })).status).toBe(subject().statusAfter(400));
      await lab.upstreams.revert();
      expect(await isInCooldown('gamma')).toBe(false);
      for (const on of lab.nodes) expect((await subject().chat({ model: 'gamma/chat-model', on })).status).toBe(200);
    });

    itForUsers(users)("a user's own provider never enters a cooldown", async () => {
      const { lab } = subject();
      const chat = { model: 'user-provider/alice-home', as: 'alice' };
      await lab.upstreams.behave('alice-home', { kind: 'status', status: 500 });
      const statuses: number[] = [];
      for (let turn = 0; turn < 3; turn += 1) statuses.push((await subject().chat(chat)).status);
      await lab.upstreams.revert();
      expect(statuses).toEqual(Array(3).fill(subject().statusAfter(500)));
      expect((await subject().chat(chat)).status).toBe(200);
    });

    it('a rotation fails over if a member rejects a request, and reports it in headers and body if configured', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('alpha', { kind: 'status', status: 400 });
      const response = await subject().chat({ model: 'rotation/contract-notifies' });
      await lab.upstreams.revert();
      expect(response).toMatchObject({
        status: 200,
        headers: {
          'x-aisbf-failover': 'true',
          'x-aisbf-provider': 'gamma',
          'x-aisbf-model': 'chat-model',
          'x-aisbf-preferred-provider': 'alpha',
          'x-aisbf-preferred-model': 'chat-model',
        },
        json: { model: 'gamma/chat-model', aisbf_failover: { switched: true, rotation: 'contract-notifies' } },
      });
      await subject().waitForRecovery('alpha');
    });

    it('a response without a failover has no failover notice', async () => {
      const response = await subject().chat({ model: 'rotation/contract-notifies' });
      expect(servedBy(response)).toBe('alpha');
      expect(Object.keys(response.headers).filter((name) => name.startsWith('x-aisbf'))).toEqual([]);
      expect(response.json).not.toHaveProperty('aisbf_failover');
    });

    it('a manual disable in Redis takes effect on every node at once, and so does its removal', async ({ skip }) => {
      skip(subject().has('switches-per-rotation'), 'this release ignores it');
      const { lab } = subject();
      const key = `${lab.spec.environments.production.cachePrefix}aisbf:provider_manual_disabled:global:gamma`;
      await lab.redis.command('SET', key, '\0true');
      const refused = await Promise.all(lab.nodes.map((on) => subject().chat({ model: 'gamma/chat-model', on })));
      await lab.redis.command('SET', key, '\0false');
      expect(refused.map(({ status }) => status)).toEqual(lab.nodes.map(() => 503));
      for (const on of lab.nodes) expect((await subject().chat({ model: 'gamma/chat-model', on })).status).toBe(200);
      noteAndCompare(subject(), DETAIL.parse(refused[0]?.json).detail);
    });

    it.each(['alpha', 'beta'])('the error message of a failed call to %s', async (provider) => {
      const { lab } = subject();
      await lab.upstreams.behave(provider, { kind: 'status', status: 404 });
      const { status, json } = await subject().chat({ model: `${provider}/chat-model` });
      await lab.upstreams.revert();
      const { detail } = DETAIL.parse(json);
      expect(status).toBe(subject().statusAfter(404));
      expect(detail).toContain(status === 404 ? 'Not found' : '404');
      await subject().waitForRecovery(provider);
      noteAndCompare(subject(), `${status} ${detail.split('\n')[0]}`);
    });
  });
}
