import { nodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { Attribution } from '../locate/cases/attribution.js';
import { isFailure } from '../locate/cases/observations.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { locatedClaims } from './located-claims.js';

const nameOf = (suspects: readonly Suspect[]): string =>
  suspects
    .map(({ factor, level }) => `${factor} ${level}`)
    .toSorted()
    .join();

/** Whether a claim may give way to a cause: one that the data separate from all others, or one that the claim names too. */
const isFirm = ({ kind, culprits }: Attribution, { finding }: Claim): boolean =>
  kind === 'attributed' ||
  kind === 'everything' ||
  (kind !== 'unattributed' && culprits.every((own) => finding.culprits.some((suspect) => nameOf([own]) === nameOf([suspect]))));

const BEHIND_NODES: readonly string[] = ['provider', 'store'];

/**
 * Whether a claim blames what is behind the nodes where the cause does not: requests that never come as far look like failures of each provider, and
 * what one node does to a store is seen in the store.
 */
function blamesBehind({ finding }: Claim, { culprits }: Attribution): boolean {
  const others = finding.culprits.filter((suspect) => !culprits.some((own) => nameOf([own]) === nameOf([suspect])));
  return others.length > 0 && others.every(({ factor }) => BEHIND_NODES.includes(factor));
}

/** Claims that name every node between them, each on its own, where all nodes need a store that fails. */
function onEveryNode(claims: readonly Claim[], { culprits }: Attribution, nodes: readonly string[]): readonly Claim[] {
  if (culprits.some(({ factor }) => factor !== 'store')) return [];
  const onNodes = claims.filter(({ finding }) => finding.culprits.length > 0 && finding.culprits.every(({ factor }) => factor === 'node'));
  const named = new Set(onNodes.flatMap(({ finding }) => finding.culprits.map(({ level }) => level)));
  return nodes.length > 1 && nodes.every((node) => named.has(node)) ? onNodes : [];
}

/** Whether a claim may turn out to be a part of another cause. */
const canBePart = ({ finding }: Claim): boolean =>
  finding.culprits.some(({ factor }) => factor === 'node' || BEHIND_NODES.includes(factor));

/**
 * Rules look at one kind of failure each, so one cause that none of them knows can look like many: a node that fails at everything like a node that
 * reaches none of five providers. Where the failure rates single out one component and two claims or more only name parts of what it does, they give
 * way to it. So does a single one where the component also explains what no rule does.
 *
 * @returns the claims that remain, and the causes that take the place of others
 */
function withOneCause(
  claims: readonly Claim[],
  attributions: readonly Attribution[],
  nodes: readonly string[],
): { readonly claims: readonly Claim[]; readonly causes: readonly Attribution[] } {
  let left = claims;
  const causes: Attribution[] = [];
  for (const attribution of attributions) {
    const own = new Set(attribution.cells.map(({ id }) => id));
    const cause = nameOf(attribution.culprits);
    const touching = left.filter((claim) => isFirm(attribution, claim) && claim.explains.some((id) => own.has(id)));
    const alike = onEveryNode(touching, attribution, nodes);
    const parts = touching.filter((claim) => alike.includes(claim) || blamesBehind(claim, attribution));
    const explained = new Set(left.flatMap(({ explains }) => explains));
    const explainsMore = attribution.cells.some(({ id }) => !explained.has(id));
    if (parts.length < (explainsMore ? 1 : 2)) continue;
    left = left.filter((claim) => !parts.includes(claim));
    // A rule that names the same component names it better.
    if (!left.some(({ finding }) => nameOf(finding.culprits) === cause)) causes.push(attribution);
  }
  return { claims: left, causes };
}

/** A single claim that explains every failure cannot be part of a larger cause. Skipping the search then saves half of a diagnosis. */
function canHaveParts(view: RunView, claims: readonly Claim[]): boolean {
  const possible = claims.filter(canBePart).length;
  if (possible !== 1) return possible > 1;
  const explained = new Set(claims.flatMap(({ explains }) => explains));
  return view.cells.some((testCase) => isFailure(testCase) && !explained.has(testCase.id));
}

/** Replaces claims that each describe a part of one cause with the cause that the statistical engine locates. */
export function replaceWithCommonCause(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (!canHaveParts(view, claims)) return claims;
  const { claims: remaining, causes } = withOneCause(claims, attributionsOf(view, new Set()), nodesOf(view));
  return [...remaining, ...locatedClaims(view, causes)];
}
