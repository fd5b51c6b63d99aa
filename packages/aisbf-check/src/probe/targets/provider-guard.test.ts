import { describe, expect, it } from 'vitest';
import { chat, get, node } from '../../../testing/probe/requests.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { ProviderGuard } from './provider-guard.js';

const GONE: Outcome = { kind: 'unanswered', class: 'store-refused', message: 'connect ECONNREFUSED' };
const other = chat(node('n1'), 'direct', ['beta'], 2);

/** A ledger in which a chat over alpha hung on n1. */
function afterHang(cacheGone: Outcome | undefined, request = chat(node('n1'), 'direct', ['alpha'], 1), places = ['n1']): ProviderGuard {
  const ledger = new ProviderGuard(false);
  ledger.cacheGone = cacheGone;
  ledger.recordNoResponse(request, places, 'headers-timeout');
  return ledger;
}

describe('while the declared Redis is unreachable', () => {
  it('one chat that hangs on a node stops all other chats to that node', () => {
    expect(afterHang(GONE).forbids(other, ['n1'])).toBe('Redis is unreachable, and a request that needs it already hung on n1');
    expect(afterHang(GONE).forbids(chat(node('n2'), 'direct', ['beta'], 2), ['n2'])).toBeUndefined();
  });

  it('a model listing that hangs has the same effect, and is not sent again', () => {
    const models: HttpRequest = { ...get(node('n1'), '/api/models'), needsCache: true };
    const ledger = afterHang(GONE, models);
    expect(ledger.forbids(other, ['n1'])).toContain('already hung on n1');
    expect(ledger.forbids(models, ['n1'])).toContain('already hung on n1');
    expect(ledger.forbids(get(node('n1'), '/version'), ['n1'])).toBeUndefined();
  });

  it('a hanging page that needs no Redis stops nothing', () => {
    expect(afterHang(GONE, get(node('n1'), '/')).forbids(other, ['n1'])).toBeUndefined();
  });

  it('a hanging chat through the balancer stops nothing', () => {
    expect(afterHang(GONE, other, ['n1', 'n2']).forbids(other, ['n1'])).toBeUndefined();
  });

  it('a node on which nothing hung is still probed', () => {
    const ledger = new ProviderGuard(false);
    ledger.cacheGone = GONE;
    expect(ledger.forbids(other, ['n1'])).toBeUndefined();
  });
});

it('while Redis is reachable, a hanging chat does not stop other providers', () => {
  expect(afterHang(undefined).forbids(other, ['n1'])).toBeUndefined();
});

it('chats resume when Redis comes back', () => {
  const ledger = afterHang(GONE);
  ledger.cacheGone = undefined;
  expect(ledger.forbids(other, ['n1'])).toBeUndefined();
});
