import type { RunView } from '../../judge/run-view.js';
import type { Claim } from '../rule.js';
import { chooseCauses } from './choose.js';
import { replaceWithCommonCause } from './common-cause.js';
import { mergeBySource } from './merge-by-source.js';
import { dropGuesses } from './unknown-conclusions.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';

export type ResolveStep = (view: RunView, claims: readonly Claim[]) => readonly Claim[];

/** The steps in their order. For each of them, `resolve.test.ts` has a run that is diagnosed wrongly without it. */
export const RESOLVE_STEPS: readonly ResolveStep[] = [
  dropGuesses,
  detachUnrelatedCooldowns,
  chooseCauses,
  mergeBySource,
  replaceWithCommonCause,
];

/** Reduces claims (the findings that rules propose) that compete for the same failures to one claim for each cause. */
export const resolveClaims = (view: RunView, proposed: readonly Claim[], steps = RESOLVE_STEPS): readonly Claim[] =>
  steps.reduce((claims, step) => step(view, claims), proposed);
