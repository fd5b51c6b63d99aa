import { casesNamed, identityOf, nodesOf, refusedAs, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { probeIdentity } from '../describe/follow-up.js';
import { ownerOf } from '../facts/token-owners.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/** Returns the declared identity whose token `id` is using. A token that the nodes know and that has no row in MySQL is a global token. */
function holderOf(view: RunView, claim: Claim, id: string, others: readonly string[]): string | undefined {
  const owner = ownerOf(view, id);
  if (owner !== undefined) return others.find((other) => identityOf(view, other)?.username === owner);
  const isGlobal = casesNamed(view, claim.explains).some(
    (testCase) => testCase.cell.identity === id && refusedAs(testCase, 'global-token-on-user-path'),
  );
  const globals = others.filter((other) => identityOf(view, other)?.kind === 'global');
  return isGlobal && globals.length === 1 ? globals[0] : undefined;
}

/** Returns the cycle of identities in which each has the token of the next. The list is empty if `start` is not part of a cycle. */
function cycleFrom(start: string, next: ReadonlyMap<string, string>): readonly string[] {
  const ring = [start];
  for (let current = next.get(start); current !== undefined && !ring.includes(current); current = next.get(current)) ring.push(current);
  return next.get(ring.at(-1) ?? '') === start ? ring : [];
}

/** Returns one claim for each group of identities whose tokens are swapped, because that is a single mistake in the secrets. */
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
  const rings = ids.map((id) => cycleFrom(id, next)).filter((ring) => ring.length > 1 && ring[0] === ring.toSorted()[0]);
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
