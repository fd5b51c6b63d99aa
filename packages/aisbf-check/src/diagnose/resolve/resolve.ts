import type { RunView } from '../../judge/run-view.js';
import type { Claim } from '../rule.js';
import { chooseCauses } from './choose.js';
import { replaceWithCommonCause } from './common-cause.js';
import { mergeBySource } from './merge-by-source.js';
import { dropGuesses } from './unknown-conclusions.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';

export type ResolveStep = (view: RunView, claims: readonly Claim[]) => readonly Claim[];

/** The steps, in the order in which they run. `resolve.test.ts` proves that each step is needed. */
export const RESOLVE_STEPS: readonly ResolveStep[] = [
  // Drops weak claims that would hide a failure which no rule handles.
  dropGuesses,
  // Stops a claim from explaining the cooldown of an unrelated provider.
  detachUnrelatedCooldowns,
  // Picks a small set of claims that explains the failures.
  chooseCauses,
  // Merges the claims whose requests all failed at the same component or link.
  mergeBySource,
  // Replaces claims about symptoms with a cause that was found statistically.
  replaceWithCommonCause,
];

/** Reduces claims that compete for the same failures to one claim for each cause. */
export const resolveClaims = (view: RunView, proposed: readonly Claim[], steps = RESOLVE_STEPS): readonly Claim[] =>
  steps.reduce((claims, step) => step(view, claims), proposed);
