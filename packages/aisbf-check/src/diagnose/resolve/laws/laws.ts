import type { RunView } from '../../../judge/run-view.js';
import type { Claim } from '../../rule.js';
import { requireControls } from './controls.js';
import { absorbEffects } from './effects.js';
import { mergeEqualClaims } from './equal-claims.js';
import { useWhatIsKnown } from './known.js';
import type { Law } from './law.js';
import { requireControlsForTimeouts } from './timeouts.js';
import { preferWhatWorks } from './what-works.js';
import { hearStores } from './witnesses.js';

/** The laws, in the order in which they run. */
const LAWS: readonly Law[] = [
  // What works outranks the majority. A setting that differs where requests fail needs no counts, so this comes before the controls.
  preferWhatWorks,
  // "Only" needs a control.
  requireControls,
  requireControlsForTimeouts,
  // The stores are witnesses.
  hearStores,
  // One cause is one finding.
  absorbEffects,
  mergeEqualClaims,
  // Use what the record already knows.
  useWhatIsKnown,
];

export const enforceLaws = (view: RunView, claims: readonly Claim[]): readonly Claim[] =>
  claims.length === 0 ? claims : LAWS.reduce((lawful, law) => law(view, lawful), claims);
