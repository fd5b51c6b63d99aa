import { describe, expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { failing } from '../../../testing/stored/given-results.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import { withResults } from '../../../testing/stored/with-results.js';
import type { RunView } from '../../judge/run-view.js';
import type { Rule } from '../rule.js';
import { provider } from '../rules/provider.js';
import { allRules } from '../rules/registry.js';
import { chooseCauses } from './choose.js';
import { replaceWithCommonCause } from './one-cause.js';
import { mergeBySource } from './one-source.js';
import { RESOLVE_STEPS, type ResolveStep, resolveClaims } from './resolve.js';
import { dropGuesses } from './unknown-conclusions.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';

interface Proof {
  readonly step: ResolveStep;
  readonly run: () => RunView;
  readonly rules?: readonly Rule[];
  /** The ids of the findings that the resolver keeps, with all its steps. */
  readonly expected: readonly string[];
}

const viewOf = (record: string): RunView => diagnosed(stored(record)).view;

const proofs: readonly Proof[] = [
  {
    step: dropGuesses,
    run: () =>
      withResults(diagnosed(healthy()).view, [
        failing({ check: 'node-health', node: 'aisbf-1' }, 'unexpected-status'),
        failing({ check: 'revocation', node: 'aisbf-1' }, 'never-seen-before'),
      ]),
    expected: [],
  },
  {
    step: detachUnrelatedCooldowns,
    run: () =>
      withResults(viewOf('node-disabled-provider@aisbf-1-alpha'), [failing({ check: 'node-models', node: 'lokiguha' }, 'too-long')]),
    expected: ['responses-without-end', 'node-disabled-provider'],
  },
  { step: chooseCauses, run: () => viewOf('balancer-ejects-every-node'), expected: ['balancer-fails'] },
  { step: mergeBySource, run: () => viewOf('MERGE'), expected: ['MERGE'] },
  { step: replaceWithCommonCause, run: () => viewOf('node-down@aisbf-2'), rules: [provider], expected: ['failures-correlate-with-node'] },
];

it('every step of the resolver has a proof', () => {
  expect(proofs.map(({ step }) => step)).toEqual(RESOLVE_STEPS);
});

describe('the resolver gives other findings without the step', () => {
  it.each(proofs.map((proof) => [proof.step.name, proof] as const))('%s', (_, { step, run, rules = allRules, expected }) => {
    const view = run();
    const proposed = rules.flatMap((rule) => rule.propose(view));
    const findingsWith = (steps: readonly ResolveStep[]) => resolveClaims(view, proposed, steps).map(({ finding }) => finding.id);
    expect(findingsWith(RESOLVE_STEPS)).toEqual(expected);
    expect(findingsWith(RESOLVE_STEPS.filter((other) => other !== step))).not.toEqual(expected);
  });
});
