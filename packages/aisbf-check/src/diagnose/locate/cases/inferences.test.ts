import { expect, it } from 'vitest';
import { checksNamed } from '../../../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun } from '../../../../testing/stored/diagnosed.js';
import { instead, type Where } from '../../../../testing/stored/edits.js';
import { failing } from '../../../../testing/stored/given-results.js';
import { healthy, stored } from '../../../../testing/stored/records.js';
import { withResults } from '../../../../testing/stored/with-results.js';
import type { RunView } from '../../../judge/run-view.js';
import { metProviders, namedProviders } from '../../facts/served-provider.js';
import { attributionsOf } from './remainder.js';

/** What the general engine names, without any rule. */
const located = (view: RunView): readonly string[] =>
  attributionsOf(view, new Set()).map(({ culprits }) => culprits.map(({ factor, level }) => `${factor} ${level}`).join(', '));

it('a rotation met the one provider that its responses do not name', () => {
  // Completions of alpha and gamma name their provider, those of beta do not.
  const ofBeta = healthy().observations.find(
    ({ question }) => question.kind === 'http' && question.chat?.stream !== true && question.factors.provider === 'beta',
  );
  const overRotation: Where = (request) => request.kind === 'http' && request.chat?.kind === 'rotation';
  const { cells } = diagnosedRerun({
    checks: checksNamed('route-matrix'),
    edits: [instead(overRotation, ({ outcome }) => ofBeta?.outcome ?? outcome)],
  }).view;
  const own = cells.filter(({ cell }) => cell.route === 'support-private');
  expect(new Set(own.flatMap(({ factors }) => factors.candidates))).toEqual(new Set(['alpha', 'beta']));
  expect(new Set(own.flatMap((testCase) => metProviders(testCase, namedProviders(cells))))).toEqual(new Set(['beta']));
});

it('a store that fails by itself and on several nodes fails one more node', () => {
  const oneMore = failing({ check: 'shared-cache', part: 'write', node: 'xilokimu' }, 'key-nowhere');
  expect(located(withResults(diagnosed(stored('redis-emptied')).view, [oneMore]))).toEqual(['store redis']);
});

it('what is no longer sent to a slow balancer speaks against it', () => {
  expect(located(diagnosed(stored('balancer-slow')).view)).toEqual(['entry balancer']);
});
