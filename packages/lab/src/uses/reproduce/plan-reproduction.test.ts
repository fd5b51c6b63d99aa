import { expect, test } from 'vitest';
import { answered } from '../../../../aisbf-check/testing/checks/outcomes.js';
import { instead } from '../../../../aisbf-check/testing/stored/edits.js';
import { replacing, runOf } from '../../../../aisbf-check/testing/stored/incidents.js';
import { planReproduction } from './plan-reproduction.js';

test("a warning without a failed test gets the routes of the specs, on which the lab's checks can meet the errors", () => {
  const errors = instead(
    (request) => request.kind === 'http' && request.chat?.isOnSpecRoute === true && request.factors.node !== 'aisbf-2',
    answered(500, { detail: 'Error code: 529 - Overloaded' }),
  );
  const noReads = instead((request) => request.kind === 'http' && request.chat?.variant !== undefined, {
    kind: 'withheld',
    because: 'would-trip-cooldown',
    detail: '',
  });
  const withoutSpare = replacing({ path: '/api/rotations' }, ',{"name":"chat-model","provider_id":"beta","weight":5}', '');
  const run = runOf({ checks: ['specs', 'shared-cache'], routes: [], edits: [withoutSpare, errors, noReads] });
  const { recorded, shape } = planReproduction(run);
  expect(recorded.findings).toMatchObject([{ finding: { id: 'provider-intermittent' }, cases: [] }]);
  expect(shape.spec.specs).toMatchObject([{ steps: [{ chat: { messages: [{ content: 'aisbf-check-control-chat' }] } }] }]);
});
