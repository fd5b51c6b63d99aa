import { expect, it } from 'vitest';
import { checksNamed } from '../../../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun } from '../../../../testing/stored/diagnosed.js';
import { instead, type Where } from '../../../../testing/stored/edits.js';
import { failing } from '../../../../testing/stored/given-results.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { healthy, stored } from '../../../../testing/stored/records.js';
import { withResults } from '../../../../testing/stored/with-results.js';
import type { RunView } from '../../../judge/run-view.js';
import { possibleServingProviders, selfIdentifyingProviders } from '../../facts/served-provider.js';
import { attributionsOf } from './remainder.js';

/** Returns the suspects that the statistical engine finds without any rule. */
const located = (view: RunView): readonly string[] =>
  attributionsOf(view, new Set()).map(({ culprits }) => culprits.map(({ factor, level }) => `${factor} ${level}`).join(', '));

it('infers that a response without a provider name came from the only provider that omits it', () => {
  // Completions of alpha and gamma name their provider, those of beta do not.
  const ofBeta = healthy().observations.find(
    ({ question }) => question.kind === 'http' && question.chat?.stream !== true && question.factors.provider === 'beta',
  );
  const overRotation: Where = (request) => request.kind === 'http' && request.chat?.kind === 'rotation';
  const { cases } = diagnosedRerun({
    checks: checksNamed('route-matrix'),
    edits: [instead(overRotation, ({ outcome }) => ofBeta?.outcome ?? outcome)],
  }).view;
  const own = cases.filter(({ test }) => test.route === 'support-private');
  expect(new Set(own.flatMap(({ factors }) => factors.candidates))).toEqual(new Set(['alpha', 'beta']));
  expect(new Set(own.flatMap((judged) => possibleServingProviders(judged, selfIdentifyingProviders(cases))))).toEqual(new Set(['beta']));
});

it('merges one more failing node into a store that fails directly and on several nodes', () => {
  const oneMore = failing({ check: 'shared-cache', part: 'write', node: namedIn('redis-emptied', 'aisbf-3') }, 'key-nowhere');
  expect(located(withResults(diagnosed(stored('redis-emptied')).view, [oneMore]))).toEqual(['store redis']);
});

it('does not count requests that were skipped for a slow balancer as evidence against it', () => {
  expect(located(diagnosed(stored('balancer-slow')).view)).toEqual(['']);
});
