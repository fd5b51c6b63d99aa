import type { Cluster, Waiver } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../cluster-file/did-you-mean.js';
import { hostOf } from '../../cluster-file/dns-names.js';
import type { Finding, SpecFailure, Suspect } from '../../model/finding.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { describeFinding } from '../describe/describe-finding.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { catalogue, findDefinition } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';
import { withUncovered } from './spec-failures.js';

const utcDateOf = (time: Date): string => time.toISOString().slice(0, 'YYYY-MM-DD'.length);

/** `expires` is the last day on which a waiver is valid, in UTC. */
const isExpired = (waiver: Waiver, now: Date): boolean => utcDateOf(now) > waiver.expires;

const DAY_MS = 24 * 60 * 60 * 1000;

/** Returns the number of days after today on which a waiver is still valid. */
const daysLeft = (expires: string, now: Date): number => Math.round((Date.parse(expires) - Date.parse(utcDateOf(now))) / DAY_MS);

const byExpiry = (a: Waiver, b: Waiver): number => a.expires.localeCompare(b.expires);

const matchesSuspect = (nameInWaiver: string, suspect: Suspect): boolean =>
  nameInWaiver === suspect.level || nameInWaiver === `${suspect.factor}:${suspect.level}`;

/** True if the waiver has the finding's id, and names only components that the finding blames (at least 1). */
export const isAbout = (waiver: Waiver, { id, culprits }: Pick<Finding, 'id' | 'culprits'>): boolean =>
  currentFindingId(waiver.finding) === id &&
  waiver.culprits.length > 0 &&
  waiver.culprits.every((written) => culprits.some((suspect) => matchesSuspect(written, suspect)));

const namesAllCulprits = (waivers: readonly Waiver[], { culprits }: Finding): boolean =>
  culprits.every((suspect) => waivers.some((waiver) => waiver.culprits.some((written) => matchesSuspect(written, suspect))));

/**
 * Returns the waivers that tolerate a finding, sorted by expiry. Normally one waiver must name all blamed components. If those components are
 * of one kind, such as 3 nodes, a separate waiver for each of them is accepted too.
 */
function waiversFor(finding: Finding, waivers: readonly Waiver[]): readonly Waiver[] {
  const related = waivers.filter((waiver) => isAbout(waiver, finding));
  const completeWaiver = related.find((waiver) => namesAllCulprits([waiver], finding));
  if (completeWaiver !== undefined) return [completeWaiver];
  const isOneKind = new Set(finding.culprits.map(({ factor }) => factor)).size === 1;
  return isOneKind && namesAllCulprits(related, finding) ? related.toSorted(byExpiry) : [];
}

const covers = ({ specs, expectations }: Waiver, { spec, expectation }: SpecFailure): boolean =>
  (specs?.includes(spec) ?? true) && (expectations?.includes(expectation) ?? true);

const waiversOfFailure = (finding: Finding, failure: SpecFailure, waivers: readonly Waiver[]): readonly Waiver[] =>
  waiversFor(
    finding,
    waivers.filter((waiver) => covers(waiver, failure)),
  );

/** Marks a finding as waived if each failure of a spec in it has a waiver. */
function withWaiver(finding: Finding, waivers: readonly Waiver[], now: Date): Finding {
  const [matching] = waiversFor(finding, waivers);
  if (matching === undefined) return finding;
  const { unmet = [] } = finding;
  const uncovered = unmet.filter((failure) => waiversOfFailure(finding, failure, waivers).length === 0);
  if (uncovered.length > 0) return withUncovered(finding, 'waiver', uncovered);
  const [{ reason, link, expires } = matching] = unmet.flatMap((failure) => waiversOfFailure(finding, failure, waivers)).sort(byExpiry);
  return { ...finding, waived: { reason, ...omitUndefined({ link }), expires, daysLeft: daysLeft(expires, now) } };
}

function unknownIdHint(id: string): readonly string[] {
  if (findDefinition(currentFindingId(id)) !== undefined) return [];
  const knownIds = catalogue.map((finding) => finding.id);
  return [`no finding has the id ${id}${didYouMean(id, knownIds)}`];
}

function waiverFinding(finding: NamedFinding, waiver: Waiver): Finding {
  return {
    ...describeFinding(finding, []),
    culprits: [],
    about: [waiver.finding, ...waiver.culprits.toSorted(), ...(waiver.specs ?? []), ...(waiver.expectations ?? [])].join(' '),
    evidence: {
      inside: { failed: 0, of: 0 },
      outside: { failed: 0, of: 0 },
      facts: [
        `finding: ${waiver.finding}; culprits: ${waiver.culprits.join(', ') || 'none'}; expires: ${waiver.expires}; reason: ${waiver.reason}`,
        ...unknownIdHint(waiver.finding),
      ],
    },
    next: `aisbf-check explain ${waiver.finding}`,
    checks: [],
    attribution: 'attributed',
    rivals: [],
    waived: null,
  };
}

/** A waiver may name a node of a DNS name by its address, or by the id of the name. This returns the waiver with the ids that a finding blames. */
function withNodeIds(waiver: Waiver, { culprits }: Finding, { nodes }: Cluster): Waiver {
  const blamed = nodes.filter(
    ({ id, dns }) => dns !== undefined && culprits.some(({ factor, level }) => factor === 'node' && level === id),
  );
  if (blamed.length === 0) return waiver;
  const idsOf = (written: string): readonly string[] => {
    const meant = blamed.filter(({ url, dns = '' }) =>
      [dns, hostOf(url)].some((level) => matchesSuspect(written, { factor: 'node', level })),
    );
    return meant.length === 0 ? [written] : meant.map(({ id }) => id);
  };
  return { ...waiver, culprits: waiver.culprits.flatMap(idsOf) };
}

/**
 * Marks the findings that a waiver in the cluster file tolerates; they stay listed. Adds a finding for each waiver that has expired or
 * matches nothing. A waiver whose subject was not tested is not reported as unused.
 */
export function applyWaivers(
  cluster: Cluster,
  findings: readonly Finding[],
  now: Date,
  isUntested: (waiver: Waiver) => boolean,
): readonly Finding[] {
  const active = cluster.waivers.filter((waiver) => !isExpired(waiver, now));
  const activeFor = (finding: Finding): readonly Waiver[] => active.map((waiver) => withNodeIds(waiver, finding, cluster));
  const marked = findings.map((finding) => withWaiver(finding, activeFor(finding), now));
  const expiredFindings = cluster.waivers
    .filter((waiver) => isExpired(waiver, now))
    .map((waiver) =>
      waiverFinding({ id: 'waiver-expired', values: { finding: waiver.finding, date: waiver.expires, reason: waiver.reason } }, waiver),
    );
  const isUsed = (waiver: Waiver): boolean =>
    marked.some((finding) => {
      const isLeftOver = finding.waived !== null && finding.unmet?.every((failure) => !covers(waiver, failure));
      if (isLeftOver) return false;
      const all = activeFor(finding);
      const own = all[active.indexOf(waiver)] ?? waiver;
      return waiversFor(finding, [own]).length > 0 || waiversFor(finding, all).includes(own);
    });
  const unusedWaivers = active.filter((waiver) => !isUsed(waiver) && !isUntested(waiver));
  const unusedFindings = unusedWaivers.map((waiver) => waiverFinding({ id: 'waiver-unused', values: { finding: waiver.finding } }, waiver));
  return [...marked, ...expiredFindings, ...unusedFindings];
}
