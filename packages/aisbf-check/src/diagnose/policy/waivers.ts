import type { Cluster, Waiver } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../cluster-file/did-you-mean.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { describeFinding } from '../describe/describe-finding.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { catalogue, findDefinition } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';

/** `expires` is the last day that it holds, in UTC. */
const expired = (waiver: Waiver, now: Date): boolean => now.toISOString().slice(0, 10) > waiver.expires;

const DAY_MS = 24 * 60 * 60 * 1000;

/** Whole days after today on which it still holds. */
const daysLeft = (expires: string, now: Date): number =>
  Math.round((Date.parse(expires) - Date.parse(now.toISOString().slice(0, 10))) / DAY_MS);

const names = (written: string, suspect: Suspect): boolean => written === suspect.level || written === `${suspect.factor}:${suspect.level}`;

const isAbout = (waiver: Waiver, { id, culprits }: Finding): boolean =>
  currentFindingId(waiver.finding) === id &&
  waiver.culprits.length > 0 &&
  waiver.culprits.every((written) => culprits.some((suspect) => names(written, suspect)));

const namesAll = (waivers: readonly Waiver[], { culprits }: Finding): boolean =>
  culprits.every((suspect) => waivers.some((waiver) => waiver.culprits.some((written) => names(written, suspect))));

/**
 * Returns the waivers that tolerate a finding, the first to expire first. Members of one kind that fail alike make one finding, so a waiver for
 * each of them counts like one for all. Suspects of different kinds need one waiver that names them together.
 */
function waiversFor(finding: Finding, waivers: readonly Waiver[]): readonly Waiver[] {
  const related = waivers.filter((waiver) => isAbout(waiver, finding));
  const whole = related.find((waiver) => namesAll([waiver], finding));
  if (whole !== undefined) return [whole];
  const isOneKind = new Set(finding.culprits.map(({ factor }) => factor)).size === 1;
  return isOneKind && namesAll(related, finding) ? related.toSorted((a, b) => a.expires.localeCompare(b.expires)) : [];
}

/** Of an id that no finding has or had: the nearest one. */
function unknownId(id: string): readonly string[] {
  if (findDefinition(currentFindingId(id)) !== undefined) return [];
  return [
    `no finding has the id ${id}${didYouMean(
      id,
      catalogue.map((finding) => finding.id),
    )}`,
  ];
}

/** What is wrong with a waiver itself. */
function ownFinding(finding: NamedFinding, waiver: Waiver): Finding {
  return {
    ...describeFinding(finding, []),
    culprits: [],
    about: [waiver.finding, ...waiver.culprits.toSorted()].join(' '),
    evidence: {
      inside: { failed: 0, of: 0 },
      outside: { failed: 0, of: 0 },
      facts: [
        `finding: ${waiver.finding}; culprits: ${waiver.culprits.join(', ') || 'none'}; expires: ${waiver.expires}; reason: ${waiver.reason}`,
        ...unknownId(waiver.finding),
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
 * Marks waived findings (they stay listed) and adds what is wrong with the waivers: an expired one waives nothing and is a finding, and
 * so is one that matches nothing; a run narrowed to some cells cannot tell that, so it does not say so.
 */
export function applyWaivers(cluster: Cluster, findings: readonly Finding[], now: Date, narrowed: boolean): readonly Finding[] {
  const live = cluster.waivers.filter((waiver) => !expired(waiver, now));
  const marked = findings.map((finding): Finding => {
    const [waiver] = waiversFor(finding, live);
    if (waiver === undefined) return finding;
    const { reason, link, expires } = waiver;
    return { ...finding, waived: { reason, ...omitUndefined({ link }), expires, daysLeft: daysLeft(expires, now) } };
  });
  const late = cluster.waivers
    .filter((waiver) => expired(waiver, now))
    .map((waiver) =>
      ownFinding({ id: 'waiver-expired', values: { finding: waiver.finding, date: waiver.expires, reason: waiver.reason } }, waiver),
    );
  const idle = (narrowed ? [] : live)
    .filter((waiver) => !findings.some((finding) => waiversFor(finding, [waiver]).length > 0 || waiversFor(finding, live).includes(waiver)))
    .map((waiver) => ownFinding({ id: 'waiver-unused', values: { finding: waiver.finding } }, waiver));
  return [...marked, ...late, ...idle];
}
