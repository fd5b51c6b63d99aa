import { casesNamed, failed, judged, unique } from '../../judge/result-queries.js';
import type { VantageView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import type { Claim } from '../rule.js';
import { brokenLink, caseName } from './broken-link.js';

/** What was claimed of one place. */
interface Seen {
  readonly view: VantageView;
  readonly claim: Claim;
}

/** The same test cases from places that make no such claim, and how many of them fail there. */
function elsewhere(seen: readonly Seen[], vantages: readonly VantageView[]): { readonly from: readonly string[]; readonly failed: number } {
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

/** One claim for what several places show. What only some of them show may be the doing of what lies between. */
function oneClaim(seen: readonly Seen[], vantages: readonly VantageView[]): Claim | undefined {
  const [first] = seen;
  if (first === undefined) return undefined;
  const explains = unique(seen.flatMap(({ claim }) => claim.explains));
  const { from, failed: failures } = elsewhere(seen, vantages);
  const { finding } = first.claim;
  const namesPlace = finding.culprits.some(({ factor }) => factor === 'vantage');
  if (namesPlace || from.length === 0 || failures > 0) return { ...first.claim, explains };
  const places = unique(seen.map(({ view }) => view.vantage));
  const rival: readonly Suspect[] = places.map((level) => ({ factor: 'vantage', level }));
  return {
    ...first.claim,
    explains,
    finding: {
      ...finding,
      facts: [`only from ${places.join(', ')}: the same test cases pass from ${from.join(', ')}`, ...finding.facts],
      attribution: finding.attribution === 'attributed' ? 'ambiguous' : finding.attribution,
      rivals: [...finding.rivals, rival],
    },
  };
}

const nameOf = ({ finding }: Claim): string => `${finding.id}: ${suspectsName(finding.culprits)}`;

/**
 * What rules claim of a cluster that was probed from several places. Each place is looked at by itself, as if it were the only one; then equal claims are
 * one, and what does not respond to one place and does to another is the fault of the link.
 */
export function claimsAcross(vantages: readonly VantageView[], claimsFrom: (view: VantageView) => readonly Claim[]): readonly Claim[] {
  const claimed = vantages.flatMap((view): readonly Seen[] => {
    const others = vantages.filter((one) => one !== view);
    return claimsFrom(view).map((claim) => ({ view, claim: brokenLink(claim, view, others) ?? claim }));
  });
  const alike = new Map<string, Seen[]>();
  for (const seen of claimed) {
    const known = alike.get(nameOf(seen.claim));
    if (known === undefined) alike.set(nameOf(seen.claim), [seen]);
    else known.push(seen);
  }
  return [...alike.values()].flatMap((seen) => oneClaim(seen, vantages) ?? []);
}
