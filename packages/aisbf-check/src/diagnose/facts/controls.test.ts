import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { httpRequest, judged, observed, viewOf } from '../../../testing/report/a-view.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { http, instead, type Where } from '../../../testing/stored/edits.js';
import type { Factors } from '../../model/probe-request.js';
import { providerControlsOf } from './controls.js';

/** Returns the providers that count as failing when these chats return a provider's error. */
function failingWhere(where: (factors: Factors) => boolean): readonly string[] {
  const chats: Where = (request, stored) => http({ chat: true })(request, stored) && where(request.factors);
  const { view } = diagnosedRerun({
    checks: checksNamed('route-matrix'),
    edits: [instead(chats, answered(500, { detail: 'Connection error.' }))],
  });
  expect(view.cases.some(({ result }) => result.code === 'upstream-failed')).toBe(true);
  const failing = providerControlsOf(view).filter(({ outcome }) => typeof outcome === 'object');
  return [...new Set(failing.map(({ provider }) => provider))];
}

test('a provider that fails for every identity counts as failing', () => {
  expect(failingWhere(({ provider }) => provider === 'alpha')).toEqual(['alpha']);
});

test('an identity whose chats all fail is no evidence against a provider', () => {
  expect(failingWhere(({ identity }) => identity === 'ops')).toEqual([]);
});

test('failures of all users are no evidence against a provider, because users share the database', () => {
  expect(failingWhere(({ identity }) => identity !== 'ops')).toEqual([]);
});

test.each([
  ['no-answer', ['alpha']],
  // Judged by `withoutOwnDelays`: this machine was too busy for a reliable result.
  ['observer-failed', []],
] as const)(
  'a chat that got no response says something of its provider, unless it is a doubt about this machine (%s)',
  (code, expected) => {
    const chat = httpRequest('n1', {
      effect: 'spends',
      method: 'POST',
      path: '/api/v1/chat/completions',
      factors: { node: 'n1', provider: 'alpha' },
      chat: { kind: 'direct', providers: ['alpha'] },
    });
    const lost = { kind: 'unanswered', class: 'headers-timeout', message: '' } as const;
    const testCase = judged({ check: 'node-health', node: 'n1' }, 'unknown', '', [chat.key]);
    const view = viewOf(
      [{ ...testCase, result: { ...testCase.result, code } }],
      [{ ...observed(chat), outcome: lost, durationMs: 11_000 }],
    );
    const failing = providerControlsOf(view).filter(({ outcome }) => typeof outcome === 'object');
    expect(failing.map(({ provider }) => provider)).toEqual(expected);
  },
);
