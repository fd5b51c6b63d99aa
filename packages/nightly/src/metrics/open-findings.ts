import {
  type Assessment,
  activeSpecNames,
  assessmentFor,
  type Cluster,
  type Finding,
  findingSeriesOf,
  fingerprintOf,
  identify,
  isWaivedIn,
  standsFor,
} from 'aisbf-check/runs';
import { difference, groupBy, isSubset, pick } from 'es-toolkit';
import { coversPermissions, type FindingEpisode, trackFindingEpisodes } from '../history/episodes.js';
import type { ExportedFinding } from '../history/metric-tables.js';
import type { RunFinding } from '../history/run-summary.js';
import type { PastRun } from '../history/run-tables.js';

const openEpisodesOf = (runs: readonly PastRun[]): readonly FindingEpisode[] =>
  trackFindingEpisodes(runs).filter(({ until }) => until === null);

function asWarning(finding: ExportedFinding): ExportedFinding {
  const severity = 'warning';
  return { ...finding, labels: { ...finding.labels, severity }, sharedLabels: { ...finding.sharedLabels, severity } };
}

/** Returns the exported findings that the history keeps open. One that has become a warning or is waived there changes likewise. */
export function stillOpen(exported: readonly ExportedFinding[], runs: readonly PastRun[]): readonly ExportedFinding[] {
  if (exported.length === 0) return [];
  const open = openEpisodesOf(runs);
  return exported.flatMap((finding) => {
    const episodes = open.filter(({ fingerprint }) => finding.episodes.includes(fingerprint));
    if (episodes.length < finding.episodes.length) return [];
    const current = { ...finding, isWaived: finding.isWaived || episodes.every(({ isWaived }) => isWaived) };
    return episodes.every(({ severity }) => severity === 'warning') ? asWarning(current) : current;
  });
}

/** A spec that is deleted, renamed or skipped never passes, and nobody can close a Prometheus alert by hand. So its pass is not awaited. */
function withoutRetiredSpecs(finding: RunFinding, activeSpecs: readonly string[]): RunFinding {
  const { facts, failedSpecs } = finding;
  if (facts === undefined) return finding;
  const retired = difference(facts.specs, activeSpecs);
  return {
    ...finding,
    failedSpecs: failedSpecs?.filter(({ spec }) => !retired.includes(spec)),
    facts: { ...facts, specs: difference(facts.specs, retired) },
  };
}

/** The tests of a finding have no group if only specs failed. */
const soleSpecsOf = ({ failedSpecs = [], facts }: RunFinding): readonly string[] =>
  failedSpecs.filter(({ spec, group }) => group === undefined && facts?.specs.includes(spec)).map(({ spec }) => spec);

/** The conditions of a failed expectation are left out. They may quote a response, and no waiver names them. */
const subjectOf = (finding: Finding): ExportedFinding['subject'] => ({
  ...pick(finding, ['id', 'culprits', 'severity']),
  unmet: (finding.unmet ?? []).map((failure) => pick(failure, ['spec', 'expectation'])),
});

const declaredIn = (cluster: Cluster): readonly string[] => [
  ...(['entry', 'mysql', 'redis'] as const).filter((key) => cluster[key] !== undefined),
  ...cluster.routes.map(({ id }) => `route ${id}`),
];

/** After a run by hand with more permissions, the history waits for another such run. No night is one, so the alert would never end. */
function withoutRunsByHand(
  runs: readonly PastRun[],
  tonight: Cluster['allow'],
  whenReported: Cluster['allow'] | undefined,
): readonly PastRun[] {
  if (whenReported === undefined) return runs;
  return runs.filter(({ allowed }) => coversPermissions([...tonight, ...whenReported], allowed));
}

function reportedFindings(run: Assessment, runs: readonly PastRun[]): readonly ExportedFinding[] {
  const { document, view } = run;
  if (document.findings.length === 0) return [];
  const { at } = view.record.started;
  const seen = openEpisodesOf(runs).filter((episode) => episode.seen === at);
  const stored = runs.find((past) => past.at === at)?.findings ?? [];
  const sharedFindings = assessmentFor('service', run).document.findings;
  return document.findings.flatMap((finding, index) => {
    // The history knows a finding by its form for other services.
    const shared = sharedFindings[index] ?? finding;
    const fingerprint = fingerprintOf(shared);
    const own = seen.filter((episode) => episode.fingerprint === fingerprint);
    const episodes = own.length > 0 ? own : seen.filter((episode) => standsFor(identify(shared), episode.fingerprint));
    if (episodes.length === 0) return [];
    return {
      ...findingSeriesOf(finding, document.cluster),
      sharedLabels: findingSeriesOf(shared, document.cluster).labels,
      fingerprint,
      episodes: episodes.map((episode) => episode.fingerprint),
      soleSpecs: stored.filter((one) => one.fingerprint === fingerprint).flatMap(soleSpecsOf),
      declared: declaredIn(view.ctx.cluster),
      allowed: view.ctx.cluster.allow,
      subject: subjectOf(finding),
    };
  });
}

/**
 * Returns the findings in the metrics of a run: those that it reported, and those of the previous export that it must repeat.
 * @param runs the runs of its series in chronological order, including this one
 */
export function findingsToExport(
  run: Assessment,
  previous: readonly ExportedFinding[],
  runs: readonly PastRun[],
): { readonly reported: readonly ExportedFinding[]; readonly repeated: readonly ExportedFinding[] } {
  const { cluster } = run.view.ctx;
  const now = new Date(run.view.record.started.at);
  const activeSpecs = activeSpecNames(cluster);
  const reported = reportedFindings(run, runs);
  const isWhole = runs.some((past) => past.isWhole && past.at === run.view.record.started.at);
  // No night can test a store or route that has left the cluster file. On a red night, another fault may only hide the finding.
  const isGreen = isWhole && run.document.exitCode === 0;
  const candidates = previous
    .filter(({ declared = [] }) => !isGreen || isSubset(declaredIn(cluster), declared))
    .filter(({ fingerprint }) => reported.every((finding) => finding.fingerprint !== fingerprint))
    .filter(({ soleSpecs }) => soleSpecs.length === 0 || soleSpecs.some((spec) => activeSpecs.includes(spec)))
    .map((finding) => ({ ...finding, isWaived: finding.isWaived || isWaivedIn(cluster, finding.subject, now) }));
  const withActiveSpecs = runs.map((past) => ({
    ...past,
    findings: past.findings.map((one) => withoutRetiredSpecs(one, activeSpecs)),
  }));
  const repeated = Object.values(groupBy(candidates, ({ allowed }) => String(allowed))).flatMap((findings) =>
    stillOpen(findings, withoutRunsByHand(withActiveSpecs, cluster.allow, findings[0]?.allowed)),
  );
  return { reported, repeated };
}
