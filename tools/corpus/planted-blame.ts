import type { Suspect } from 'aisbf-check';
import type { RunView } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { levelsOf } from '../../packages/aisbf-check/src/diagnose/facts/factors.js';
import { suspectsOf } from '../../packages/aisbf-check/src/diagnose/resolve/claim-helpers.js';
import { isRefuted } from '../../packages/aisbf-check/src/diagnose/resolve/verify.js';
import type { Claim } from '../../packages/aisbf-check/src/diagnose/rule.js';
import { dataString, isConclusive } from '../../packages/aisbf-check/src/judge/result-queries.js';

export const PLANTED_KINDS = ['node', 'identity', 'route', 'provider', 'entry'] as const;

type Kind = (typeof PLANTED_KINDS)[number];

/** Returns a tested component that no claim and no check suspects. The only one of its kind has no control, and is left out. */
function innocentOf(view: RunView, claims: readonly Claim[], factor: Kind): Suspect | undefined {
  const suspected = [
    ...claims.flatMap(({ finding }) => [...finding.culprits, ...finding.rivals.flat()]).map(({ level }) => level),
    ...view.cases.map((judged) => dataString(judged, 'faultyNode')),
  ];
  const tested = uniq(view.cases.filter(isConclusive).flatMap((judged) => levelsOf(judged, factor)));
  const level = tested.find((name) => !suspected.includes(name) && (factor !== 'entry' || name === 'balancer'));
  return level === undefined || tested.length < 2 ? undefined : { factor, level };
}

/** The decision of the verifier on a claim whose blame was moved to an innocent component. */
export interface PlantedBlame {
  readonly finding: string;
  readonly kind: Kind;
  /** True if the claim had a suspect of that kind before. */
  readonly isSameKind: boolean;
  readonly isRejected: boolean;
}

/** Moves the blame of each claim to one innocent component of each kind. */
export function plantBlame(view: RunView, claims: readonly Claim[]): readonly PlantedBlame[] {
  return PLANTED_KINDS.flatMap((kind) => {
    const innocent = claims.length === 0 ? undefined : innocentOf(view, claims, kind);
    if (innocent === undefined) return [];
    return claims.map((claim) => {
      const { finding } = claim;
      const isSameKind = suspectsOf(claim, kind).length > 0;
      const culprits = [innocent, ...finding.culprits.filter(({ factor }) => isSameKind && factor !== kind)];
      return { finding: finding.id, kind, isSameKind, isRejected: isRefuted(view, { ...claim, finding: { ...finding, culprits } }) };
    });
  });
}

export function plantedBlameText(planted: readonly PlantedBlame[]): string {
  const counts = PLANTED_KINDS.map((kind) => {
    const ofKind = planted.filter((blame) => blame.kind === kind);
    return `${kind} ${ofKind.filter(({ isRejected }) => isRejected).length} of ${ofKind.length}`;
  });
  return `planted blame that the verifier rejects: ${counts.join(', ')}`;
}
