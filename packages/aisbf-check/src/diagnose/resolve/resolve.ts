import type { RunView } from '../../judge/run-view.js';
import type { Claim } from '../rule.js';
import { chooseCauses } from './choose.js';
import { replaceWithCommonCause } from './common-cause.js';
import { mergeBySource } from './merge-by-source.js';
import { dropGuesses } from './unknown-conclusions.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';

/** Takes the results of a run (`view`) and the claims (findings that diagnosis rules propose), and returns the revised claims. */
export type ResolveStep = (view: RunView, claims: readonly Claim[]) => readonly Claim[];

/** The steps in their order. For each of them, `resolve.test.ts` has a run that is diagnosed wrongly without it. */
export const RESOLVE_STEPS: readonly ResolveStep[] = [
  // Drops weak claims that would hide a failure which no rule knows.
  dropGuesses,
  // Keeps a claim from explaining why nodes have suspended a provider that has nothing to do with the claim.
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
