import { describe, expect, it } from 'vitest';
import { baseCluster } from '../../../testing/checks/context.js';
import { ProviderGuard } from '../../engine/guard/provider-guard.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import { chatMutexes } from './required-mutexes.js';

const chatTo = (to: Destination, who: string, group: string): HttpRequest => ({
  kind: 'http',
  key: `${JSON.stringify(to)} as ${who} for ${group}`,
  effect: 'spends',
  to,
  method: 'POST',
  path: `/api/u/${who}/chat/completions`,
  bearer: { kind: 'identity', id: who },
  factors: {},
  chat: { kind: 'rotation', providers: undefined, sentinel: group },
});
const exclusive = (request: HttpRequest): readonly string[] =>
  chatMutexes(request, baseCluster, false).flatMap(({ key, group }) => (group === undefined ? [key] : []));
const n1: Destination = { kind: 'node', id: 'n1' };
const n2: Destination = { kind: 'node', id: 'n2' };

describe('chats over a rotation whose members are unknown', () => {
  it('exclude each other in the whole cluster, whoever sends them and to which node', () => {
    const shared = exclusive(chatTo(n1, 'alice', 'rotation/support')).filter((key) =>
      exclusive(chatTo(n2, 'root1', 'rotation/support')).includes(key),
    );
    expect(shared).toEqual(['group rotation/support']);
    expect(exclusive(chatTo({ kind: 'balancer' }, 'root1', 'rotation/support'))).toContain('group rotation/support');
    expect(exclusive(chatTo(n2, 'root1', 'autoselect/chat'))).not.toContain('group rotation/support');
  });

  it('are forbidden on every target after a provider failure, unless harm is allowed', () => {
    for (const harmAllowed of [false, true]) {
      const guard = new ProviderGuard(harmAllowed);
      const first = chatTo(n1, 'alice', 'rotation/support');
      expect(guard.forbids(first, ['n1'])).toBeUndefined();
      guard.record(first, ['n1'], { kind: 'response', code: 'all-providers-failed', reachedProvider: true, detail: '', status: 502 });
      for (const to of [n2, { kind: 'balancer' } as const])
        expect(guard.forbids(chatTo(to, 'root1', 'rotation/support'), ['n1', 'n2', 'n3']) === undefined).toBe(harmAllowed);
    }
  });

  it('are never sent without their group, because nothing could stop them', () => {
    const { sentinel: _sentinel, ...chat } = { ...chatTo(n1, 'alice', 'x').chat, kind: 'rotation' as const, providers: undefined };
    expect(new ProviderGuard(false).forbids({ ...chatTo(n1, 'alice', 'x'), chat }, ['n1'])).toContain('are unknown');
  });
});
