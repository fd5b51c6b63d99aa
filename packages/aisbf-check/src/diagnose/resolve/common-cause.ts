import { nodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { Attribution } from '../locate/cases/attribution.js';
import { isFailure } from '../locate/cases/observations.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { locatedClaims } from './located-claims.js';

const suspectsKey = (suspects: readonly Suspect[]): string =>
  suspects
    .map(({ factor, level }) => `${factor} ${level}`)
    .toSorted()
    .join();

/** True if the attribution is reliable enough to replace the claim: it has no rivals, or the claim names its suspects too. */
const canReplace = ({ kind, culprits }: Attribution, { finding }: Claim): boolean =>
  kind === 'attributed' ||
  kind === 'everything' ||
  (kind !== 'unattributed' && culprits.every((own) => finding.culprits.some((suspect) => suspectsKey([own]) === suspectsKey([suspect]))));

const BACKEND_FACTORS: readonly string[] = ['provider', 'store'];

/**
 * True if the claim differs from the attribution only by blaming providers or stores. Requests that never reach a provider can look like
 * failures of that provider, and the damage that one node does to a store is visible in the store.
 */
function blamesBackendInstead({ finding }: Claim, { culprits }: Attribution): boolean {
  const others = finding.culprits.filter((suspect) => !culprits.some((own) => suspectsKey([own]) === suspectsKey([suspect])));
  return others.length > 0 && others.every(({ factor }) => BACKEND_FACTORS.includes(factor));
}

/** If the attribution blames a store, returns the claims against nodes, provided that together they name every node. */
function onEveryNode(claims: readonly Claim[], { culprits }: Attribution, nodes: readonly string[]): readonly Claim[] {
  if (culprits.some(({ factor }) => factor !== 'store')) return [];
  const onNodes = claims.filter(({ finding }) => finding.culprits.length > 0 && finding.culprits.every(({ factor }) => factor === 'node'));
  const named = new Set(onNodes.flatMap(({ finding }) => finding.culprits.map(({ level }) => level)));
  return nodes.length > 1 && nodes.every((node) => named.has(node)) ? onNodes : [];
}

/** True if a claim may describe only one symptom of a larger cause. */
const canBePart = ({ finding }: Claim): boolean =>
  finding.culprits.some(({ factor }) => factor === 'node' || BACKEND_FACTORS.includes(factor));

/**
 * Each rule looks at one kind of failure, so a cause that no rule knows can look like many. A node that fails every request looks like a
 * node that cannot reach any of 5 providers. If the statistics single out one component, it replaces 2 or more claims about its symptoms.
 * It replaces a single claim only if it also explains failures that no rule explains.
 *
 * @returns the claims that remain, and the causes that replace the others
 */
function withOneCause(
  claims: readonly Claim[],
  attributions: readonly Attribution[],
  nodes: readonly string[],
): { readonly claims: readonly Claim[]; readonly causes: readonly Attribution[] } {
  let remaining = claims;
  const causes: Attribution[] = [];
  for (const attribution of attributions) {
    const attributedIds = new Set(attribution.cells.map(({ id }) => id));
    const cause = suspectsKey(attribution.culprits);
    const overlapping = remaining.filter((claim) => canReplace(attribution, claim) && claim.explains.some((id) => attributedIds.has(id)));
    const nodeClaims = onEveryNode(overlapping, attribution, nodes);
    const symptoms = overlapping.filter((claim) => nodeClaims.includes(claim) || blamesBackendInstead(claim, attribution));
    const explained = new Set(remaining.flatMap(({ explains }) => explains));
    const explainsMore = attribution.cells.some(({ id }) => !explained.has(id));
    if (symptoms.length < (explainsMore ? 1 : 2)) continue;
    remaining = remaining.filter((claim) => !symptoms.includes(claim));
    // A rule's finding about the same component is more specific, so it is kept instead.
    if (!remaining.some(({ finding }) => suspectsKey(finding.culprits) === cause)) causes.push(attribution);
  }
  return { claims: remaining, causes };
}

/** A single claim that explains every failure cannot be part of a larger cause. Skipping the search then saves half of a diagnosis. */
function canHaveParts(view: RunView, claims: readonly Claim[]): boolean {
  const possible = claims.filter(canBePart).length;
  if (possible !== 1) return possible > 1;
  const explained = new Set(claims.flatMap(({ explains }) => explains));
  return view.cells.some((testCase) => isFailure(testCase) && !explained.has(testCase.id));
}

/** Replaces claims (proposed findings) that each describe a symptom of one cause with the cause that the statistical engine finds. */
export function replaceWithCommonCause(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (!canHaveParts(view, claims)) return claims;
  const { claims: remaining, causes } = withOneCause(claims, attributionsOf(view, new Set()), nodesOf(view));
  return [...remaining, ...locatedClaims(view, causes)];
}
