import { casesWithIds, isConclusive, isFailedCase, unique } from '../../judge/result-queries.js';
import type { VantageView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import type { Claim } from '../rule.js';
import { blameLinkIfReachable, caseName } from './broken-link.js';

interface VantageClaim {
  readonly view: VantageView;
  readonly claim: Claim;
}

/** Looks at the vantage points that did not make the claim. Returns those that ran the claim's failed test cases, and how many failed there too. */
function resultsElsewhere(
  equalClaims: readonly VantageClaim[],
  vantages: readonly VantageView[],
): { readonly comparedVantages: readonly string[]; readonly failureCount: number } {
  const failedCases = equalClaims.flatMap(({ view, claim }) => casesWithIds(view, claim.explains).filter(isFailedCase));
  const failedKeys = new Set(failedCases.map(caseName));
  const otherVantages = vantages.filter((vantage) => !equalClaims.some(({ view }) => view === vantage));
  const results = otherVantages.map(({ vantage, cells }) => ({
    vantage,
    sameCases: cells.filter((testCase) => isConclusive(testCase) && failedKeys.has(caseName(testCase))),
  }));
  return {
    comparedVantages: results.filter(({ sameCases }) => sameCases.length > 0).map(({ vantage }) => vantage),
    failureCount: results.reduce((sum, { sameCases }) => sum + sameCases.filter(isFailedCase).length, 0),
  };
}

/** Merges equal claims. If the same test cases pass from other vantage points, the network path is added as an alternative cause (rival). */
function mergeClaims(equalClaims: readonly VantageClaim[], vantages: readonly VantageView[]): Claim | undefined {
  const [first] = equalClaims;
  if (first === undefined) return undefined;
  const explains = unique(equalClaims.flatMap(({ claim }) => claim.explains));
  const { comparedVantages, failureCount } = resultsElsewhere(equalClaims, vantages);
  const { finding } = first.claim;
  const blamesVantage = finding.culprits.some(({ factor }) => factor === 'vantage');
  const passesElsewhere = comparedVantages.length > 0 && failureCount === 0;
  if (blamesVantage || !passesElsewhere) return { ...first.claim, explains };
  const affectedVantages = unique(equalClaims.map(({ view }) => view.vantage));
  const rival: readonly Suspect[] = affectedVantages.map((level) => ({ factor: 'vantage', level }));
  return {
    ...first.claim,
    explains,
    finding: {
      ...finding,
      facts: [`only from ${affectedVantages.join(', ')}: the same test cases pass from ${comparedVantages.join(', ')}`, ...finding.facts],
      attribution: finding.attribution === 'attributed' ? 'ambiguous' : finding.attribution,
      rivals: [...finding.rivals, rival],
    },
  };
}

const claimKey = ({ finding }: Claim): string => `${finding.id}: ${suspectsName(finding.culprits)}`;

/**
 * Runs `claimsFrom` for each vantage point separately, and merges equal claims. If a component responds to one vantage point and not to
 * another, the link is blamed.
 */
export function claimsAcrossVantages(
  vantages: readonly VantageView[],
  claimsFrom: (view: VantageView) => readonly Claim[],
): readonly Claim[] {
  const vantageClaims = vantages.flatMap((view): readonly VantageClaim[] => {
    const others = vantages.filter((other) => other !== view);
    return claimsFrom(view).map((claim) => ({ view, claim: blameLinkIfReachable(claim, view, others) ?? claim }));
  });
  const byKey = new Map<string, VantageClaim[]>();
  for (const vantageClaim of vantageClaims) {
    const group = byKey.get(claimKey(vantageClaim.claim));
    if (group === undefined) byKey.set(claimKey(vantageClaim.claim), [vantageClaim]);
    else group.push(vantageClaim);
  }
  return [...byKey.values()].flatMap((equalClaims) => mergeClaims(equalClaims, vantages) ?? []);
}
