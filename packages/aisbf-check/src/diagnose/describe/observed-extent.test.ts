import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { instead, type Where } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import { makeClaim } from '../claims/make-claim.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { textsOf } from './claim-texts.js';
import { withObservedExtent } from './observed-extent.js';

it('names the one node whose key was rejected, if the others were in cooldown', () => {
  const overAlpha: Where = (request) => request.kind === 'http' && request.chat?.providers?.includes('alpha') === true;
  const toAlphaOn =
    (...nodes: readonly string[]): Where =>
    ({ factors }) =>
      factors.provider === 'alpha' && nodes.includes(factors.node ?? '');
  const edits = [
    instead(overAlpha, { kind: 'withheld', because: 'would-trip-cooldown', detail: '' }),
    instead(toAlphaOn('aisbf-1', 'aisbf-3'), answered(503, { detail: 'Provider temporarily unavailable' })),
    instead(toAlphaOn('aisbf-2'), answered(500, { detail: 'Error code: 401 - no' })),
  ];
  const { findings } = diagnosedWith({ checks: ['node-health', 'route-matrix'], edits });
  expect(findings.map(({ title }) => title)).toEqual(['Provider alpha rejects the API key of aisbf-2']);
});

it('says "every test case" only if none of that check passes', () => {
  const { view } = diagnosed(stored('provider-down@gamma'));
  const claim = makeClaim('test', {
    finding: { id: 'everything-fails', values: { checks: 'route-matrix' } },
    suspects: [wholeClusterSuspect],
    facts: [],
    explains: view.cases.filter(isFailedCase),
  });
  const withoutPasses = { ...view, cases: view.cases.filter((judged) => !isPassedCase(judged)) };
  expect(textsOf(withObservedExtent(view, claim)).title).toBe('Tests of route-matrix fail across the cluster');
  expect(textsOf(withObservedExtent(withoutPasses, claim)).title).toBe('Every test of route-matrix fails');
});
