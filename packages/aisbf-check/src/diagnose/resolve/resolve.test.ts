import { describe, expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { failing } from '../../../testing/stored/given-results.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import { withResults } from '../../../testing/stored/with-results.js';
import type { RunView } from '../../judge/run-view.js';
import type { Claim, Rule } from '../rule.js';
import { allRules } from '../rules/registry.js';
import { chooseCauses } from './choose.js';
import { replaceWithCommonCause } from './common-cause.js';
import type { Law } from './laws/law.js';
import { mergeBySource } from './merge-by-source.js';
import { dropGuesses } from './unknown-conclusions.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';

interface Proof {
  readonly step: Law;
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
      withResults(viewOf('node-disabled-provider@aisbf-1-alpha'), [
        failing({ check: 'database-state', part: 'locks' }, 'table-unreadable'),
      ]),
    expected: ['database-table-unusable', 'node-disabled-provider'],
  },
  { step: chooseCauses, run: () => viewOf('balancer-cuts-streams'), expected: ['balancer-cuts-streams'] },
  // This step names a fault that no rule knows, so its proof runs without rules.
  { step: mergeBySource, run: () => viewOf('node-flaps@aisbf-3'), rules: [], expected: ['requests-fail'] },
  {
    step: replaceWithCommonCause,
    run: () =>
      withResults(diagnosed(healthy()).view, [
        failing({ node: 'aisbf-3', check: 'route-matrix', route: ['direct-alpha', 'direct-beta'] }, 'upstream-failed'),
        failing({ node: 'aisbf-3', check: 'auth-matrix' }, 'unexpected-content'),
      ]),
    expected: ['failures-correlate-with-node'],
  },
];

const RESOLVE_STEPS = proofs.map(({ step }) => step);

describe('the resolver gives other findings without the step', () => {
  it.each(proofs.map((proof) => [proof.step.name, proof] as const))('%s', (_, { step, run, rules = allRules, expected }) => {
    const view = run();
    const proposed = rules.flatMap((rule) => rule.propose(view));
    const findingsWith = (steps: readonly Law[]) =>
      steps.reduce<readonly Claim[]>((claims, run) => run(view, claims), proposed).map(({ finding }) => finding.id);
    expect(findingsWith(RESOLVE_STEPS)).toEqual(expected);
    expect(findingsWith(RESOLVE_STEPS.filter((other) => other !== step))).not.toEqual(expected);
  });
});
