import { probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import type { Attribution } from '../locate/cases/attribution.js';
import { isFailure } from '../locate/cases/observations.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { locatedClaims } from './located-claims.js';

const includesSuspect = (suspects: readonly Suspect[], wanted: Suspect): boolean =>
  suspects.some((suspect) => suspectsName([suspect]) === suspectsName([wanted]));

/** True if the attribution is reliable enough to replace the claim: it is certain, or the claim blames the same suspects too. */
function canReplace({ kind, culprits }: Attribution, { finding }: Claim): boolean {
  const isCertain = kind === 'attributed' || kind === 'everything';
  if (isCertain) return true;
  return kind !== 'unattributed' && culprits.every((culprit) => includesSuspect(finding.culprits, culprit));
}

const BACKEND_FACTORS: readonly string[] = ['provider', 'store'];

/**
 * True if the claim differs from the attribution only by blaming providers or stores. Such a claim can be mistaken. For example, a request
 * that never leaves a broken node can look like a failure of the provider, and a node that damages a store can make that store look broken.
 */
function blamesBackendInstead({ finding }: Claim, { culprits }: Attribution): boolean {
  const additionalSuspects = finding.culprits.filter((suspect) => !includesSuspect(culprits, suspect));
  return additionalSuspects.length > 0 && additionalSuspects.every(({ factor }) => BACKEND_FACTORS.includes(factor));
}

/** If the attribution blames a store, returns the claims against nodes, provided that together they name every node. */
function claimsAgainstAllNodes(claims: readonly Claim[], { culprits }: Attribution, nodes: readonly string[]): readonly Claim[] {
  if (culprits.some(({ factor }) => factor !== 'store')) return [];
  const nodeClaims = claims.filter(
    ({ finding }) => finding.culprits.length > 0 && finding.culprits.every(({ factor }) => factor === 'node'),
  );
  const blamedNodes = new Set(nodeClaims.flatMap(({ finding }) => finding.culprits.map(({ level }) => level)));
  return nodes.length > 1 && nodes.every((node) => blamedNodes.has(node)) ? nodeClaims : [];
}

const mayBeSymptom = ({ finding }: Claim): boolean =>
  finding.culprits.some(({ factor }) => factor === 'node' || BACKEND_FACTORS.includes(factor));

/**
 * Each rule looks at one kind of failure, so a cause that no rule knows can look like many causes. For example, a node that fails every request
 * looks like a node that cannot reach each of 5 providers. An attribution replaces 2 or more such claims about its symptoms.
 * It replaces a single claim only if it also explains failures that no rule explains.
 */
function replaceSymptoms(view: RunView, claims: readonly Claim[], attributions: readonly Attribution[]): readonly Claim[] {
  let remaining = claims;
  const causes: Claim[] = [];
  for (const attribution of attributions) {
    const attributedIds = new Set(attribution.cells.map(({ id }) => id));
    const causeKey = suspectsName(attribution.culprits);
    const overlapping = remaining.filter((claim) => canReplace(attribution, claim) && claim.explains.some((id) => attributedIds.has(id)));
    const nodeClaims = claimsAgainstAllNodes(overlapping, attribution, probedNodesOf(view));
    const symptoms = overlapping.filter((claim) => nodeClaims.includes(claim) || blamesBackendInstead(claim, attribution));
    const explained = new Set(remaining.flatMap(({ explains }) => explains));
    const explainsMore = attribution.cells.some(({ id }) => !explained.has(id));
    const minSymptoms = explainsMore ? 1 : 2;
    if (symptoms.length < minSymptoms) continue;
    remaining = remaining.filter((claim) => !symptoms.includes(claim));
    // A rule's finding about the same component is more specific, so it is kept instead.
    const known = remaining.find(({ finding }) => suspectsName(finding.culprits) === causeKey);
    if (known === undefined) causes.push(...locatedClaims(view, [attribution]).map((cause) => ({ ...cause, replaced: symptoms })));
    else remaining = remaining.with(remaining.indexOf(known), { ...known, replaced: [known, ...symptoms] });
  }
  return [...remaining, ...causes];
}

/** A cheap test that avoids the slow search. A common cause needs 2 possible symptoms, or 1 possible symptom and an unexplained failure. */
function mayHaveCommonCause(view: RunView, claims: readonly Claim[]): boolean {
  const symptomCount = claims.filter(mayBeSymptom).length;
  if (symptomCount === 0) return false;
  if (symptomCount > 1) return true;
  const explained = new Set(claims.flatMap(({ explains }) => explains));
  return view.cells.some((testCase) => isFailure(testCase) && !explained.has(testCase.id));
}

export function replaceWithCommonCause(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (!mayHaveCommonCause(view, claims)) return claims;
  // No test case is excluded as explained, so the statistics see all failures.
  return replaceSymptoms(view, claims, attributionsOf(view, new Set()));
}
