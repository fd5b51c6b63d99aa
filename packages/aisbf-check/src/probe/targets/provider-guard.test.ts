import { describe, expect, it } from 'vitest';
import { chat, get, node } from '../../../testing/probe/requests.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { HarmLedger } from './provider-guard.js';

const GONE: Outcome = { kind: 'unanswered', class: 'store-refused', message: 'connect ECONNREFUSED' };
const other = chat(node('n1'), 'direct', ['beta'], 2);

/** A ledger in which a chat over alpha hung on n1. */
function afterHang(cacheGone: Outcome | undefined, request = chat(node('n1'), 'direct', ['alpha'], 1), places = ['n1']): HarmLedger {
  const ledger = new HarmLedger(false);
  ledger.cacheGone = cacheGone;
  ledger.unanswered(request, places, 'headers-timeout');
  return ledger;
}

describe('while the declared Redis is not reached', () => {
  it('one chat that hangs on a node is enough: no other waits there, over whatever provider', () => {
    expect(afterHang(GONE).forbids(other, ['n1'])).toBe(
      'Redis is unreachable, and a request that needs it hung on n1 before: one is enough to know',
    );
    expect(afterHang(GONE).forbids(chat(node('n2'), 'direct', ['beta'], 2), ['n2'])).toBeUndefined();
  });

  it('a listing of models that hangs is enough as well, and is not sent a second time', () => {
    const models: HttpRequest = { ...get(node('n1'), '/api/models'), needsCache: true };
    const ledger = afterHang(GONE, models);
    expect(ledger.forbids(other, ['n1'])).toContain('hung on n1 before');
    expect(ledger.forbids(models, ['n1'])).toContain('hung on n1 before');
    expect(ledger.forbids(get(node('n1'), '/version'), ['n1'])).toBeUndefined();
  });

  it('a page that needs no Redis says nothing by hanging', () => {
    expect(afterHang(GONE, get(node('n1'), '/')).forbids(other, ['n1'])).toBeUndefined();
  });

  it('a chat through the balancer that hangs says it of no node', () => {
    expect(afterHang(GONE, other, ['n1', 'n2']).forbids(other, ['n1'])).toBeUndefined();
  });

  it('a node that was not slow is probed on', () => {
    const ledger = new HarmLedger(false);
    ledger.cacheGone = GONE;
    expect(ledger.forbids(other, ['n1'])).toBeUndefined();
  });
});

it('with Redis a chat that hangs is that provider’s alone', () => {
  expect(afterHang(undefined).forbids(other, ['n1'])).toBeUndefined();
});

it('Redis that comes back is Redis again', () => {
  const ledger = afterHang(GONE);
  ledger.cacheGone = undefined;
  expect(ledger.forbids(other, ['n1'])).toBeUndefined();
});
