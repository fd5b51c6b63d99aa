import { casesNamed, failed, judged, unique } from '../../judge/result-queries.js';
import type { VantageView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import type { Claim } from '../rule.js';
import { brokenLink, caseName } from './broken-link.js';

/** A claim, with the vantage point whose results led to it. */
interface VantageClaim {
  readonly view: VantageView;
  readonly claim: Claim;
}

/** Returns the other vantage points that ran the same test cases without making the claim, and how many of those test cases failed. */
function resultsElsewhere(
  seen: readonly VantageClaim[],
  vantages: readonly VantageView[],
): { readonly from: readonly string[]; readonly failed: number } {
  const failures = new Set(seen.flatMap(({ view, claim }) => casesNamed(view, claim.explains).filter(failed).map(caseName)));
  const others = vantages.filter((one) => !seen.some(({ view }) => view === one));
  const same = others.map(({ vantage, cells }) => ({
    vantage,
    cells: cells.filter((testCase) => judged(testCase) && failures.has(caseName(testCase))),
  }));
  return {
    from: same.filter(({ cells }) => cells.length > 0).map(({ vantage }) => vantage),
    failed: same.reduce((sum, { cells }) => sum + cells.filter(failed).length, 0),
  };
}

/** Merges equal claims. If the same test cases pass from other vantage points, the network path is added as a rival cause. */
function mergeClaims(seen: readonly VantageClaim[], vantages: readonly VantageView[]): Claim | undefined {
  const [first] = seen;
  if (first === undefined) return undefined;
  const explains = unique(seen.flatMap(({ claim }) => claim.explains));
  const { from, failed: failures } = resultsElsewhere(seen, vantages);
  const { finding } = first.claim;
  const blamesVantage = finding.culprits.some(({ factor }) => factor === 'vantage');
  if (blamesVantage || from.length === 0 || failures > 0) return { ...first.claim, explains };
  const affectedVantages = unique(seen.map(({ view }) => view.vantage));
  const rival: readonly Suspect[] = affectedVantages.map((level) => ({ factor: 'vantage', level }));
  return {
    ...first.claim,
    explains,
    finding: {
      ...finding,
      facts: [`only from ${affectedVantages.join(', ')}: the same test cases pass from ${from.join(', ')}`, ...finding.facts],
      attribution: finding.attribution === 'attributed' ? 'ambiguous' : finding.attribution,
      rivals: [...finding.rivals, rival],
    },
  };
}

const claimKey = ({ finding }: Claim): string => `${finding.id}: ${suspectsName(finding.culprits)}`;

/**
 * Returns the claims (proposed findings) for a cluster that was probed from several vantage points (machines). The rules run for each vantage
 * point separately, and equal claims are merged. If a component responds to one vantage point and not to another, the link is blamed.
 */
export function claimsAcross(vantages: readonly VantageView[], claimsFrom: (view: VantageView) => readonly Claim[]): readonly Claim[] {
  const claimed = vantages.flatMap((view): readonly VantageClaim[] => {
    const others = vantages.filter((one) => one !== view);
    return claimsFrom(view).map((claim) => ({ view, claim: brokenLink(claim, view, others) ?? claim }));
  });
  const byKey = new Map<string, VantageClaim[]>();
  for (const seen of claimed) {
    const known = byKey.get(claimKey(seen.claim));
    if (known === undefined) byKey.set(claimKey(seen.claim), [seen]);
    else known.push(seen);
  }
  return [...byKey.values()].flatMap((seen) => mergeClaims(seen, vantages) ?? []);
}
