import { describe, expect, it } from 'vitest';
import type { ChatResult } from './chat-result.js';
import { UnknownProviderGuard } from './unknown-provider-guard.js';

const meaning = (code: Extract<ChatResult, { kind: 'meaning' }>['code'], more: object = {}): ChatResult => ({
  kind: 'meaning',
  code,
  reachedProvider: true,
  status: code === 'completed' ? 200 : 500,
  ...more,
});
const silent = (kind: 'refused' | 'headers-timeout'): ChatResult => ({ kind: 'unanswered', class: kind });

/** Whether the group is stopped after these results, one after the other. */
function stoppedAfter(...results: readonly ChatResult[]): boolean {
  const ledger = new UnknownProviderGuard();
  for (const result of results) ledger.record('rotation/support', result);
  return ledger.forbids('rotation/support') !== undefined;
}

describe('chats over a rotation whose members are unknown', () => {
  it.each(['in-cooldown', 'all-providers-failed', 'upstream-failed', 'upstream-garbled', 'upstream-rate-limited'] as const)(
    'end with the failure of a provider: %s',
    (code) => expect(stoppedAfter(meaning(code))).toBe(true),
  );

  it('end when a response says that a member failed over', () => {
    expect(stoppedAfter(meaning('completed', { failedOver: true }))).toBe(true);
  });

  it('continue after a completion, and after failures of the node itself', () => {
    expect(stoppedAfter(meaning('completed'))).toBe(false);
    expect(stoppedAfter(silent('refused'), silent('refused'), meaning('refused'), meaning('route-unknown'))).toBe(false);
  });

  it("go on after one failure that may be a node's, and end after a second where none completed", () => {
    expect(stoppedAfter(meaning('internal-error'))).toBe(false);
    expect(stoppedAfter(meaning('internal-error'), silent('headers-timeout'))).toBe(true);
    expect(stoppedAfter(meaning('internal-error'), meaning('completed'), meaning('internal-error'))).toBe(false);
  });

  it('stop no other group, and say why', () => {
    const ledger = new UnknownProviderGuard();
    ledger.record('rotation/support', meaning('upstream-failed'));
    expect(ledger.forbids('autoselect/chat')).toBeUndefined();
    expect(ledger.forbids('rotation/support')).toBe(
      'the members of rotation/support are unknown, and one of them already failed: call to the provider failed, HTTP 500',
    );
  });
});
