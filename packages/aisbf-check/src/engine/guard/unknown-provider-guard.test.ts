import { describe, expect, it } from 'vitest';
import type { ChatResult } from './chat-result.js';
import { UnknownProviderGuard } from './unknown-provider-guard.js';

const response = (code: Extract<ChatResult, { kind: 'response' }>['code'], more: object = {}): ChatResult => ({
  kind: 'response',
  code,
  reachedProvider: true,
  detail: '',
  status: code === 'completed' ? 200 : 500,
  ...more,
});
const noResponse = (kind: 'refused' | 'headers-timeout'): ChatResult => ({ kind: 'unanswered', class: kind });

/** Whether the group is stopped after these results, one after the other. */
function stoppedAfter(...results: readonly ChatResult[]): boolean {
  const guard = new UnknownProviderGuard();
  for (const result of results) guard.record('rotation/support', result);
  return guard.forbids('rotation/support') !== undefined;
}

describe('chats over a rotation whose members are unknown', () => {
  it.each(['in-cooldown', 'all-providers-failed', 'upstream-failed', 'upstream-garbled', 'upstream-rate-limited'] as const)(
    'end with the failure of a provider: %s',
    (code) => expect(stoppedAfter(response(code))).toBe(true),
  );

  it('end when a response says that a member failed over', () => {
    expect(stoppedAfter(response('completed', { failedOver: true }))).toBe(true);
  });

  it('continue after a completion, and after failures of the node itself', () => {
    expect(stoppedAfter(response('completed'))).toBe(false);
    expect(stoppedAfter(noResponse('refused'), noResponse('refused'), response('refused'), response('route-unknown'))).toBe(false);
  });

  it("go on after one failure that may be a node's, and end after a second where none completed", () => {
    expect(stoppedAfter(response('internal-error'))).toBe(false);
    expect(stoppedAfter(response('internal-error'), noResponse('headers-timeout'))).toBe(true);
    expect(stoppedAfter(response('internal-error'), response('completed'), response('internal-error'))).toBe(false);
  });

  it('stop no other group, and say why', () => {
    const guard = new UnknownProviderGuard();
    guard.record('rotation/support', response('upstream-failed'));
    expect(guard.forbids('autoselect/chat')).toBeUndefined();
    expect(guard.forbids('rotation/support')).toBe(
      'the members of rotation/support are unknown, and one of them already failed: call to the provider failed, HTTP 500',
    );
  });
});
