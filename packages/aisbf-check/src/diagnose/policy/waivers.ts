import type { Cluster, Waiver } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../cluster-file/did-you-mean.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { describeFinding } from '../describe/describe-finding.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { catalogue, findDefinition } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';

/** `expires` is the last day on which a waiver is valid, in UTC. */
const isExpired = (waiver: Waiver, now: Date): boolean => now.toISOString().slice(0, 10) > waiver.expires;

const DAY_MS = 24 * 60 * 60 * 1000;

/** Returns the number of days after today on which a waiver is still valid. */
const daysLeft = (expires: string, now: Date): number =>
  Math.round((Date.parse(expires) - Date.parse(now.toISOString().slice(0, 10))) / DAY_MS);

const matchesSuspect = (written: string, suspect: Suspect): boolean =>
  written === suspect.level || written === `${suspect.factor}:${suspect.level}`;

const isAbout = (waiver: Waiver, { id, culprits }: Finding): boolean =>
  currentFindingId(waiver.finding) === id &&
  waiver.culprits.length > 0 &&
  waiver.culprits.every((written) => culprits.some((suspect) => matchesSuspect(written, suspect)));

const namesAll = (waivers: readonly Waiver[], { culprits }: Finding): boolean =>
  culprits.every((suspect) => waivers.some((waiver) => waiver.culprits.some((written) => matchesSuspect(written, suspect))));

/**
 * Returns the waivers that tolerate a finding, the first to expire first. Members of one kind that fail alike make one finding, so a waiver for
 * each of them counts like one for all. Suspects of different kinds need one waiver that names them together.
 */
function waiversFor(finding: Finding, waivers: readonly Waiver[]): readonly Waiver[] {
  const related = waivers.filter((waiver) => isAbout(waiver, finding));
  const completeWaiver = related.find((waiver) => namesAll([waiver], finding));
  if (completeWaiver !== undefined) return [completeWaiver];
  const isOneKind = new Set(finding.culprits.map(({ factor }) => factor)).size === 1;
  return isOneKind && namesAll(related, finding) ? related.toSorted((a, b) => a.expires.localeCompare(b.expires)) : [];
}

/** Returns a hint with the closest match if no finding has or had this id. */
function unknownIdHint(id: string): readonly string[] {
  if (findDefinition(currentFindingId(id)) !== undefined) return [];
  const knownIds = catalogue.map((finding) => finding.id);
  return [`no finding has the id ${id}${didYouMean(id, knownIds)}`];
}

/** Builds a finding about a waiver itself. */
function waiverFinding(finding: NamedFinding, waiver: Waiver): Finding {
  return {
    ...describeFinding(finding, []),
    culprits: [],
    about: [waiver.finding, ...waiver.culprits.toSorted()].join(' '),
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

/**
 * Marks the findings that a waiver in the cluster file tolerates; they stay listed. Adds a finding for each waiver that has expired or
 * matches nothing. A filtered run (`narrowed`) cannot know that a waiver is unused, so it does not report that.
 */
export function applyWaivers(cluster: Cluster, findings: readonly Finding[], now: Date, narrowed: boolean): readonly Finding[] {
  const active = cluster.waivers.filter((waiver) => !isExpired(waiver, now));
  const marked = findings.map((finding): Finding => {
    const [waiver] = waiversFor(finding, active);
    if (waiver === undefined) return finding;
    const { reason, link, expires } = waiver;
    return { ...finding, waived: { reason, ...omitUndefined({ link }), expires, daysLeft: daysLeft(expires, now) } };
  });
  const expiredFindings = cluster.waivers
    .filter((waiver) => isExpired(waiver, now))
    .map((waiver) =>
      waiverFinding({ id: 'waiver-expired', values: { finding: waiver.finding, date: waiver.expires, reason: waiver.reason } }, waiver),
    );
  const unusedFindings = (narrowed ? [] : active)
    .filter(
      (waiver) => !findings.some((finding) => waiversFor(finding, [waiver]).length > 0 || waiversFor(finding, active).includes(waiver)),
    )
    .map((waiver) => waiverFinding({ id: 'waiver-unused', values: { finding: waiver.finding } }, waiver));
  return [...marked, ...expiredFindings, ...unusedFindings];
}
