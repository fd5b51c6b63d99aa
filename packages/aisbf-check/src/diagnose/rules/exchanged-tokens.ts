import { casesNamed, identityOf, nodesOf, refusedAs, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { probeIdentity } from '../describe/follow-up.js';
import { ownerOf } from '../facts/token-owners.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/** Whose token an identity has instead of its own: another declared identity's. A token that no row holds and a node knows is a global one. */
function holderOf(view: RunView, claim: Claim, id: string, others: readonly string[]): string | undefined {
  const owner = ownerOf(view, id);
  if (owner !== undefined) return others.find((other) => identityOf(view, other)?.username === owner);
  const isGlobal = casesNamed(view, claim.explains).some(
    (testCase) => testCase.cell.identity === id && refusedAs(testCase, 'global-token-on-user-path'),
  );
  const globals = others.filter((other) => identityOf(view, other)?.kind === 'global');
  return isGlobal && globals.length === 1 ? globals[0] : undefined;
}

/** Identities of which each has the token of the next, and the last that of the first. */
function ringFrom(start: string, next: ReadonlyMap<string, string>): readonly string[] {
  const ring = [start];
  for (let at = next.get(start); at !== undefined && !ring.includes(at); at = next.get(at)) ring.push(at);
  return next.get(ring.at(-1) ?? '') === start ? ring : [];
}

/** Identities that are rejected because each has another's token: one mistake in the secrets, not one for each identity. */
export function exchangedTokens(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const byIdentity = new Map(claims.flatMap((claim) => claim.finding.culprits.map(({ level }) => [level, claim] as const)));
  const ids = [...byIdentity.keys()];
  const next = new Map(
    [...byIdentity].flatMap(([id, claim]) => {
      const others = ids.filter((other) => other !== id);
      const holder = holderOf(view, claim, id, others);
      return holder === undefined ? [] : [[id, holder] as const];
    }),
  );
  const rings = ids.map((id) => ringFrom(id, next)).filter((ring) => ring.length > 1 && ring[0] === ring.toSorted()[0]);
  return rings.map((ring) =>
    makeClaim('credentials', {
      finding: { id: 'tokens-exchanged' },
      suspects: ring.map((level) => ({ factor: 'identity', level })),
      facts: ring.map((id) => `the token of ${id} is the one of ${next.get(id)}`),
      next: probeIdentity(view, nodesOf(view)[0] ?? '', ring[0] ?? ''),
      explains: casesNamed(view, unique(ring.flatMap((id) => byIdentity.get(id)?.explains ?? []))),
    }),
  );
}
