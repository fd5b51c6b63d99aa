import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, type Where } from '../../../testing/stored/edits.js';
import { providerDisabled as rule } from './provider-disabled.js';

const [failing, working, cooling] = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const RESTS_AT_MS = 50;

const overAlpha =
  (node: string): Where =>
  (request, seen) =>
    http({ node, chat: true })(request, seen) && request.factors.provider === 'alpha';

const sentAt =
  (node: string, atMs: (identity?: string) => number): Edit =>
  (seen) =>
    overAlpha(node)(seen.question, seen) ? { atMs: atMs(seen.question.factors.identity) } : undefined;

/** The working node completes the chats of its two identities at these times. */
function claimsOf(firstMs: number, secondMs: number) {
  const edits = [
    instead(overAlpha(failing), answered(500, { detail: 'Connection error.' })),
    instead(overAlpha(cooling), answered(503, { detail: 'Provider temporarily unavailable' })),
    sentAt(cooling, () => RESTS_AT_MS),
    sentAt(working, (identity) => (identity === 'ops' ? firstMs : secondMs)),
  ];
  return rule.propose(diagnosedRerun({ checks: checksNamed('route-matrix'), edits }).view).map(({ finding }) => finding.culprits);
}

describe('a provider that is disabled on one node, and fails through another', () => {
  it('is reported there if a third node completes chats before and after', () => {
    expect(claimsOf(10, 90)).toEqual([
      [
        { factor: 'node', level: cooling },
        { factor: 'provider', level: 'alpha' },
      ],
    ]);
  });

  it.each([
    ['before only', 10, 20],
    ['after only', 80, 90],
  ])('may be in a shared cooldown if a third node completes chats %s', (_, firstMs, secondMs) => {
    expect(claimsOf(firstMs, secondMs)).toEqual([]);
  });
});

it('a cooldown after the calls of a node that reaches no provider accuses neither another node nor the provider', () => {
  const edits = [
    instead(http({ node: failing, chat: true }), answered(500, { detail: 'Connection error.' })),
    instead(overAlpha(cooling), answered(503, { detail: 'Provider temporarily unavailable' })),
    sentAt(cooling, () => RESTS_AT_MS),
    sentAt(working, () => RESTS_AT_MS - 10),
  ];
  const { findings } = diagnosedRerun({ checks: checksNamed('node-health', 'route-matrix'), edits });
  expect(findings.map(({ id }) => id)).toEqual(['node-completions-fail']);
});
