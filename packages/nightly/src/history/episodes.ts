import { type EarlierFinding, findingStateIn, knownFormsOf, severityRank, standsFor, type TestsOnNodes } from 'aisbf-check/runs';
import { omit, orderBy, pick } from 'es-toolkit';
import type { RunFinding } from './run-summary.js';
import type { PastRun } from './run-tables.js';

/** One continuous occurrence of a finding, from the first run that had it until it was resolved. */
export interface FindingEpisode extends Pick<RunFinding, 'failedChecks'> {
  readonly fingerprint: string;
  readonly title: string;
  readonly severity: RunFinding['severity'];
  /** The start of the first run with the finding, in ISO 8601. */
  readonly from: string;
  /** The start of the last run with the finding. */
  readonly seen: string;
  /** The start of the first complete run without the finding, or null if it is ongoing. */
  readonly until: string | null;
  /** The start of the first run that neither had the finding nor passed its tests. The episode stays open, as nothing shows a repair. */
  readonly untestedSince?: string | undefined;
  /** The suspects whose removal resolved the finding, such as `node web-2`. */
  readonly removed?: readonly string[] | undefined;
  /** The number of runs with the finding. */
  readonly runs: number;
  /** The number of earlier episodes of the same finding. */
  readonly before: number;
  readonly isWaived: boolean;
  /** Set on a warning that was more severe earlier in this episode, so an alert about it may be open. */
  readonly isDowngraded?: true;
}

export const isLastingWarning = ({ until, severity, isDowngraded }: FindingEpisode): boolean =>
  until === null && severity === 'warning' && isDowngraded === undefined;

export type DatedRun = Pick<PastRun, 'at' | 'isWhole' | 'allowed' | 'findings' | 'changes' | 'testedSpecs' | 'facts'>;

/** Undefined if an older version of this tool stored the run. */
type Permissions = DatedRun['allowed'];

/** Returns whether a run had all the permissions of an earlier run, and so could detect the same findings. Unknown permissions count as enough. */
export function coversPermissions(current: Permissions, earlier: Permissions = []): boolean {
  return current === undefined || earlier.every((effect) => current.includes(effect));
}

/** Earlier versions stored the name of a failed spec only in the fingerprint. */
function failedSpecsOf({ failedSpecs, fingerprint }: RunFinding): TestsOnNodes {
  const spec = /^spec-fails: spec (.+)/s.exec(fingerprint)?.[1];
  return failedSpecs ?? (spec === undefined ? [] : [{ spec, nodes: [] }]);
}

const withTests = (finding: RunFinding) => ({ ...finding, tests: failedSpecsOf(finding) });

const startEpisode = (finding: RunFinding, at: string, before: number): FindingEpisode => ({
  ...pick(finding, ['fingerprint', 'title', 'severity', 'isWaived', 'failedChecks']),
  before,
  from: at,
  seen: at,
  until: null,
  runs: 1,
});

function withDowngrade(episode: FindingEpisode, previous: FindingEpisode): FindingEpisode {
  const isDowngraded = episode.severity === 'warning' && !isLastingWarning(previous);
  return isDowngraded ? { ...episode, isDowngraded } : omit(episode, ['isDowngraded']);
}

/** A finding that has become a part of others is a warning, or waived, if all of those are. */
function asPartOf(wholes: readonly RunFinding[], episode: FindingEpisode, lastSeen: RunFinding): FindingEpisode {
  const severity = wholes.every((whole) => whole.severity === 'warning') ? 'warning' : lastSeen.severity;
  const isWaived = lastSeen.isWaived || wholes.every((whole) => whole.isWaived);
  return withDowngrade({ ...episode, severity, isWaived }, episode);
}

/** A finding that only joins open ones continues their episodes, so that nobody is alerted again. */
function asOpenEpisodes(
  finding: RunFinding,
  open: ReadonlyMap<string, FindingEpisode>,
  reported: ReadonlySet<string>,
): readonly RunFinding[] {
  if (open.has(finding.fingerprint)) return [finding];
  const parts = knownFormsOf(
    finding,
    [...open.values()].filter(({ fingerprint }) => !reported.has(fingerprint) && standsFor(finding, fingerprint)),
  );
  const isKnown = parts.some(
    ({ isWaived, severity }) => (finding.isWaived || !isWaived) && severityRank(severity) >= severityRank(finding.severity),
  );
  if (!isKnown) return [finding];
  return parts.map(({ fingerprint, severity, isWaived }) => ({
    ...finding,
    fingerprint,
    severity,
    isWaived: isWaived || finding.isWaived,
  }));
}

/**
 * Tracks each finding through a cluster's runs. A finding is resolved by the first complete run that no longer reports it.
 * That run must have all the permissions of the last run that reported the finding, and show a repair or a removal.
 * An interrupted or inconclusive run is not complete.
 *
 * @param runs in chronological order
 * @returns the episodes, latest first
 */
export function trackFindingEpisodes(runs: Iterable<DatedRun>): readonly FindingEpisode[] {
  const open = new Map<string, FindingEpisode>();
  const closed: FindingEpisode[] = [];
  const resolvedCounts = new Map<string, number>();
  const lastSightings = new Map<string, RunFinding & EarlierFinding & { readonly allowed: Permissions }>();
  for (const { at, isWhole, allowed, findings, testedSpecs, facts } of runs) {
    const reportedFingerprints = new Set(findings.map(({ fingerprint }) => fingerprint));
    for (const finding of findings.flatMap((one) => asOpenEpisodes(one, open, reportedFingerprints))) {
      const { fingerprint } = finding;
      const ongoing = open.get(fingerprint);
      const before = resolvedCounts.get(fingerprint) ?? 0;
      const episode = startEpisode(finding, at, before);
      const continued = ongoing && withDowngrade({ ...episode, from: ongoing.from, runs: ongoing.runs + 1 }, ongoing);
      open.set(fingerprint, continued ?? episode);
      lastSightings.set(fingerprint, { ...withTests(finding), runFacts: facts, allowed });
    }
    for (const [fingerprint, episode] of open) {
      const sighting = lastSightings.get(fingerprint);
      const wholes = reportedFingerprints.has(fingerprint) ? [] : findings.filter((finding) => standsFor(finding, fingerprint));
      if (sighting !== undefined && wholes.length > 0) open.set(fingerprint, asPartOf(wholes, episode, sighting));
    }
    if (!isWhole) continue;
    const run = { findings: findings.map(withTests), passed: testedSpecs, facts, isComplete: true };
    for (const [fingerprint, episode] of open) {
      const sighting = lastSightings.get(fingerprint);
      if (sighting === undefined || !coversPermissions(allowed, sighting.allowed)) continue;
      const found = findingStateIn(run, sighting);
      if (found.state === 'ongoing') continue;
      const { untestedSince = at, ...lastSeen } = episode;
      if (found.state === 'untested') {
        open.set(fingerprint, { ...lastSeen, untestedSince });
        continue;
      }
      open.delete(fingerprint);
      resolvedCounts.set(fingerprint, episode.before + 1);
      closed.push({ ...lastSeen, until: at, ...(found.state === 'removed' && { removed: found.removed }) });
    }
  }
  return orderBy([...open.values(), ...closed], ['seen', ({ severity }) => severityRank(severity), 'title'], ['desc', 'desc', 'asc']);
}
