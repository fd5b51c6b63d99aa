import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { LabNode } from '../../../packages/lab/src/model/lab-parts.js';
import type { Subject } from '../support/subject.js';
import { itForUsers, type Users } from '../support/users.js';

/** Tests how a node silently works without its stores (docs/internals/aisbf 3.1, 5, 9). It restarts the second node, so it runs last. */
export function fallbacksContract(subject: () => Subject, users: Users = 'users'): void {
  const restarted = async (change: (node: LabNode) => Promise<void>): Promise<LabNode> => {
    const { second } = subject();
    await second.stop();
    await change(second);
    await second.start();
    return second;
  };
  const UNKNOWN = { status: 403, json: { error: 'Invalid authentication token' } };

  describe('silent fallbacks', () => {
    itForUsers(users)('MySQL lost at run time: global tokens work, others get 500, and the node recovers at once', async () => {
      const { lab, first } = subject();
      await first.wires.mysql.refuse();
      const [health, chat] = [await subject().get('/health', 'ops'), await subject().chat({ model: 'alpha/chat-model' })];
      const [user, unknown] = [await subject().get('/health', 'alice'), await subject().getWithToken('/health', 'no-such-token')];
      await first.wires.mysql.revert();
      expect([health.status, chat.status]).toEqual([200, 200]);
      for (const one of [user, unknown]) expect(one).toMatchObject({ status: 500, text: 'Internal Server Error' });
      expect((await subject().get('/health', 'alice')).status).toBe(403);
      expect(lab.nodes.every((node) => node.running())).toBe(true);
    });

    it('Redis lost at run time: the provider serves chats, and they are shared again when Redis returns', async () => {
      const { lab, first, second } = subject();
      const prompt = randomUUID();
      const chat = (on: LabNode, word: string) => subject().chat({ model: 'beta/chat-model', prompt: `${prompt}${word}`, on });
      const cached = await chat(first, 'before');
      const before = await lab.upstreams.count('beta');
      await first.wires.redis.refuse();
      // Released nodes retry Redis many times, so this takes 30 seconds.
      const alone = await chat(first, 'before');
      await first.wires.redis.revert();
      expect([cached.status, alone.status]).toEqual([200, 200]);
      expect((await lab.upstreams.count('beta')) - before).toBe(1);
      const [kept, shared] = [await chat(first, 'after'), await chat(second, 'after')];
      expect(kept.status).toBe(200);
      expect(shared.json).toEqual(kept.json);
    });

    itForUsers(users)('MySQL unreachable at start-up: the node uses SQLite and knows no user, even after MySQL returns', async () => {
      const node = await restarted((one) => one.wires.mysql.refuse());
      await node.wires.mysql.revert();
      expect((await subject().get('/health', 'ops', node)).status).toBe(200);
      expect((await subject().chat({ model: 'alpha/chat-model', on: node })).status).toBe(200);
      expect(await subject().get('/health', 'alice', node)).toMatchObject(UNKNOWN);
    });

    it('Redis unreachable at start-up: responses are cached in memory and not shared', async () => {
      const node = await restarted((one) => one.wires.redis.refuse());
      const prompt = randomUUID();
      const count = () => subject().lab.upstreams.count('beta');
      const before = await count();
      for (const on of [node, node, subject().first]) {
        expect((await subject().chat({ model: 'beta/chat-model', prompt, on })).status).toBe(200);
      }
      expect((await count()) - before).toBe(2);
      await node.wires.redis.revert();
      await subject().chat({ model: 'beta/chat-model', prompt: `${prompt}2`, on: node });
      await subject().chat({ model: 'beta/chat-model', prompt: `${prompt}2` });
      expect((await count()) - before).toBe(4);
      const alice = users === 'users' ? { status: 403, json: { error: 'User tokens cannot access global endpoints.' } } : UNKNOWN;
      expect(await subject().get('/health', 'alice', node)).toMatchObject(alice);
    });
  });
}
