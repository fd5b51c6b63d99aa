import { uniq } from 'es-toolkit';
import { casesWithIds, identityOf, probedNodesOf, wasRejectedAs } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { ownerOf } from '../facts/token-owners.js';
import { identityProbeCommand } from '../phrases/follow-up.js';
import type { Claim } from '../rule.js';

/**
 * Returns the identity among `otherIds` that really owns the token of `id`. MySQL names the owner of a user's token.
 * A global token has no owner in MySQL, so its owner is known only if `otherIds` has exactly one global identity.
 */
function realOwnerOf(view: RunView, claim: Claim, id: string, otherIds: readonly string[]): string | undefined {
  const ownerUsername = ownerOf(view, id);
  if (ownerUsername !== undefined) return otherIds.find((other) => identityOf(view, other)?.username === ownerUsername);
  const isGlobal = casesWithIds(view, claim.explains).some(
    (judged) => judged.test.identity === id && wasRejectedAs(judged, 'global-token-on-user-path'),
  );
  const globals = otherIds.filter((other) => identityOf(view, other)?.kind === 'global');
  return isGlobal && globals.length === 1 ? globals[0] : undefined;
}

/** Returns the cycle of identities in which each has the token of the next. The list is empty if `start` is not part of a cycle. */
function cycleFrom(start: string, realOwners: ReadonlyMap<string, string>): readonly string[] {
  const cycle = [start];
  let owner = realOwners.get(start);
  while (owner !== undefined && !cycle.includes(owner)) {
    cycle.push(owner);
    owner = realOwners.get(owner);
  }
  return owner === start ? cycle : [];
}

/** Swapped tokens are a single mistake in the secrets. `claims` has one claim for each rejected identity. */
export function claimsForSwappedTokens(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const claimByIdentity = new Map(claims.flatMap((claim) => claim.finding.culprits.map(({ level }) => [level, claim] as const)));
  const ids = [...claimByIdentity.keys()];
  const realOwners = new Map<string, string>();
  for (const [id, claim] of claimByIdentity) {
    const otherIds = ids.filter((other) => other !== id);
    const owner = realOwnerOf(view, claim, id, otherIds);
    if (owner !== undefined) realOwners.set(id, owner);
  }
  // Each cycle is found once from each of its members. Only the copy that starts with the smallest id is kept.
  const cycles = ids.map((id) => cycleFrom(id, realOwners)).filter((cycle) => cycle.length > 1 && cycle[0] === cycle.toSorted()[0]);
  const [firstNode = ''] = probedNodesOf(view);
  return cycles.map((cycle) => {
    const [firstIdentity = ''] = cycle;
    const explainedCaseIds = uniq(cycle.flatMap((id) => claimByIdentity.get(id)?.explains ?? []));
    return makeClaim('credentials', {
      finding: { id: 'tokens-exchanged' },
      suspects: cycle.map((id) => ({ factor: 'identity', level: id })),
      facts: cycle.map((id) => `the token declared for ${id} belongs to ${realOwners.get(id)}`),
      next: identityProbeCommand(view, firstNode, firstIdentity),
      explains: casesWithIds(view, explainedCaseIds),
    });
  });
}
