import { isSubset } from 'es-toolkit';
import { probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { FactorName, Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import type { Attribution } from '../locate/cases/attribution.js';
import { isFailure } from '../locate/cases/observations.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { explainedBy, type PassFunction, suspectsOf, suspectsOnly } from './claim-helpers.js';
import { locatedClaims } from './located-claims.js';

/** A node depends on these, so they seem to fail when the node does. */
const BACKEND_KINDS: readonly FactorName[] = ['provider', 'store'];

/**
 * Replaces claims (proposed findings) that are symptoms of one cause. Each rule looks at one kind of failure, so a cause that no rule knows
 * can look like many. Statistics over all failures find it: their result is an attribution, which names suspects for a set of failures.
 * @example MySQL hangs, and the run has no access to it. The rules report that `aisbf-1`, `aisbf-2` and `aisbf-3` hang. But only the
 * requests that need MySQL fail, so one claim against MySQL replaces those three.
 */
export const replaceWithCommonCause: PassFunction = (view, claims) => {
  if (!mayHaveCommonCause(view, claims)) return claims;
  let remaining = claims;
  const newCauses: Claim[] = [];
  // The empty set excludes no test case as explained, so the statistics see all failures.
  for (const attribution of attributionsOf(view, new Set())) {
    const symptoms = symptomsOf(view, attribution, remaining);
    if (!isBetterExplanation(attribution, symptoms, remaining)) continue;
    remaining = remaining.filter((claim) => !symptoms.includes(claim));
    // If a rule blames the same suspects, its claim is more specific, so that one takes the place of the symptoms.
    const ruleClaim = remaining.find(({ finding }) => suspectsName(finding.culprits) === suspectsName(attribution.culprits));
    if (ruleClaim === undefined) newCauses.push(...locatedClaims(view, [attribution]).map((cause) => ({ ...cause, replaced: symptoms })));
    else remaining = remaining.with(remaining.indexOf(ruleClaim), { ...ruleClaim, replaced: [ruleClaim, ...symptoms] });
  }
  return [...remaining, ...newCauses];
};

/** A cheap test that avoids the slow statistics. A common cause needs 2 possible symptoms, or 1 and an unexplained failure. */
function mayHaveCommonCause(view: RunView, claims: readonly Claim[]): boolean {
  const symptomCount = claims.filter(blamesNodeOrBackend).length;
  if (symptomCount === 0) return false;
  if (symptomCount > 1) return true;
  const explainedIds = explainedBy(claims);
  return view.cells.some((testCase) => isFailure(testCase) && !explainedIds.has(testCase.id));
}

const blamesNodeOrBackend = ({ finding }: Claim): boolean =>
  finding.culprits.some(({ factor }) => factor === 'node' || BACKEND_KINDS.includes(factor));

/** An attribution replaces 2 or more symptoms. It replaces a single one only if it also explains a failure that no claim does. */
function isBetterExplanation(attribution: Attribution, symptoms: readonly Claim[], claims: readonly Claim[]): boolean {
  if (symptoms.length !== 1) return symptoms.length > 1;
  const explainedIds = explainedBy(claims);
  return attribution.cells.some(({ id }) => !explainedIds.has(id));
}

/** Returns the claims about the attribution's failures that blame the wrong layer: a backend, or every node for a fault of a store. */
function symptomsOf(view: RunView, attribution: Attribution, claims: readonly Claim[]): readonly Claim[] {
  const attributedIds = new Set(attribution.cells.map(({ id }) => id));
  const sharesFailures = ({ explains }: Claim): boolean => explains.some((id) => attributedIds.has(id));
  const candidates = claims.filter((claim) => isReliableEnough(attribution, claim) && sharesFailures(claim));
  const blamesOnlyStores = attribution.culprits.every(({ factor }) => factor === 'store');
  const nodeClaims = blamesOnlyStores ? claimsIfAllNodesAreBlamed(view, candidates) : [];
  return candidates.filter((claim) => nodeClaims.includes(claim) || blamesBackendInstead(claim, attribution));
}

/** True if the attribution is certain, or if the claim suspects everything that the uncertain attribution does. */
function isReliableEnough({ kind, culprits }: Attribution, { finding }: Claim): boolean {
  const isCertain = kind === 'attributed' || kind === 'everything';
  if (isCertain) return true;
  if (kind === 'unattributed') return false;
  return culprits.every((suspect) => includesSuspect(finding.culprits, suspect));
}

/** Returns the claims against nodes, provided that there are several nodes and that these claims together name all of them. */
function claimsIfAllNodesAreBlamed(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const nodes = probedNodesOf(view);
  const nodeClaims = claims.filter((claim) => suspectsOnly(claim, 'node'));
  const blamedNodes = nodeClaims.flatMap((claim) => suspectsOf(claim, 'node'));
  return nodes.length > 1 && isSubset(blamedNodes, nodes) ? nodeClaims : [];
}

/**
 * True if the claim goes beyond the attribution only by blaming providers or stores. Such a claim can be mistaken. A request that never
 * leaves a broken node can look like a failure of the provider, and a node that damages a store can make that store look broken.
 */
function blamesBackendInstead({ finding }: Claim, { culprits }: Attribution): boolean {
  const additionalSuspects = finding.culprits.filter((suspect) => !includesSuspect(culprits, suspect));
  return additionalSuspects.length > 0 && additionalSuspects.every(({ factor }) => BACKEND_KINDS.includes(factor));
}

const includesSuspect = (suspects: readonly Suspect[], wanted: Suspect): boolean =>
  suspects.some((suspect) => suspectsName([suspect]) === suspectsName([wanted]));
