import type { RunView } from '../../judge/run-view.js';
import { attributedClaim } from '../locate/cases/attributed-claim.js';
import type { Attribution } from '../locate/cases/attribution.js';
import type { Claim } from '../rule.js';
import { withAspects } from './aspects.js';

/** Converts the causes that the statistical engine found into claims (proposed findings), like those that rules make. */
export const locatedClaims = (view: RunView, attributions: readonly Attribution[]): readonly Claim[] =>
  attributions.map((attribution) => withAspects(view, attributedClaim(view, attribution)));
