import { uniq } from 'es-toolkit';
import { casesWithIds, isConclusive, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, VantageView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import type { Claim } from '../rule.js';
import { blameLinkIfReachable, keyAcrossVantages } from './broken-link.js';
import { explainedBy, hasSuspect } from './claim-helpers.js';

/** A claim, with the part of the run from which it was made: the tests from one machine, which is called a vantage point. */
interface VantageClaim {
  readonly view: VantageView;
  readonly claim: Claim;
}

/**
 * Makes the claims for a run from several machines. It calls `claimsFrom` for each vantage point separately, and merges equal claims.
 * @example `aisbf-2` is unreachable from `home` and from `office`: there is one claim against the node.
 * If it responds to `home`, the claim blames the link from `office` instead.
 */
export function claimsAcrossVantages(
  vantages: readonly VantageView[],
  claimsFrom: (view: VantageView) => readonly Claim[],
): readonly Claim[] {
  const vantageClaims = vantages.flatMap((view): readonly VantageClaim[] => {
    const others = vantages.filter((other) => other !== view);
    return claimsFrom(view).map((claim) => ({ view, claim: blameLinkIfReachable(claim, view, others) ?? claim }));
  });
  const groups = mapByKnownKey(vantageClaims, ({ claim: { finding } }) => `${finding.id}: ${suspectsName(finding.culprits)}`);
  return [...groups.values()].flatMap((equalClaims) => mergeClaims(equalClaims, vantages) ?? []);
}

/**
 * Merges claims with the same finding and suspects into the first of them. If the same tests pass from other vantage points, those from
 * which they fail become an alternative suspect (a rival).
 * @example `aisbf-2` reports another version to `office`, but not to `home`. The node stays the suspect, and `office` is its rival.
 */
function mergeClaims(equalClaims: readonly VantageClaim[], vantages: readonly VantageView[]): Claim | undefined {
  const [first] = equalClaims;
  if (first === undefined) return undefined;
  const merged = { ...first.claim, explains: [...explainedBy(equalClaims.map(({ claim }) => claim))] };
  const blamesLinkAlready = hasSuspect(merged, 'vantage');
  const passingVantages = vantagesWhereTestsPass(equalClaims, vantages);
  if (blamesLinkAlready || passingVantages.length === 0) return merged;

  const { finding } = merged;
  const failingVantages = uniq(equalClaims.map(({ view }) => view.vantage));
  const rival: readonly Suspect[] = failingVantages.map((name) => ({ factor: 'vantage', level: name }));
  return {
    ...merged,
    finding: {
      ...finding,
      facts: [`only from ${failingVantages.join(', ')}: the same tests pass from ${passingVantages.join(', ')}`, ...finding.facts],
      // A certain (`attributed`) claim becomes uncertain.
      attribution: finding.attribution === 'attributed' ? 'ambiguous' : finding.attribution,
      rivals: [...finding.rivals, rival],
    },
  };
}

/** Returns the other vantage points from which the claims' failed tests pass. A single failure from any of them empties the result. */
function vantagesWhereTestsPass(equalClaims: readonly VantageClaim[], vantages: readonly VantageView[]): readonly string[] {
  const failures = equalClaims.flatMap(({ view, claim }) => casesWithIds(view, claim.explains).filter(isFailedCase));
  const failedKeys = new Set(failures.map(keyAcrossVantages));
  const sameTestsFrom = ({ cases }: VantageView): readonly JudgedCase[] =>
    cases.filter((judged) => isConclusive(judged) && failedKeys.has(keyAcrossVantages(judged)));
  const claimingVantages = equalClaims.map(({ view }) => view);
  const otherVantages = vantages.filter((vantage) => !claimingVantages.includes(vantage));
  if (otherVantages.flatMap(sameTestsFrom).some(isFailedCase)) return [];
  return otherVantages.filter((other) => sameTestsFrom(other).length > 0).map(({ vantage }) => vantage);
}
