import { hash } from 'node:crypto';
import { normalize } from 'node:path';
import type { Io, RunCommandOptions } from 'aisbf-check/commands';
import { withForwardSlashes } from 'aisbf-check/commands';
import type { Assessment } from 'aisbf-check/runs';
import { allChecks, exportUnstartedRun, nameHere, type OpenFinding, requestedMetrics, scopeOf } from 'aisbf-check/runs';
import { filterOptionsOf } from '../commands/filter-options.js';
import type { BestEffortHistory } from '../history/best-effort-history.js';
import { ALL_TIME, type HistoryStore } from '../history/store.js';
import { findingsToExport, stillOpen } from './open-findings.js';

/** The password in a URL may be changed between two nights. */
function placeOf(target: string): string {
  const url = /^https?:/.test(target) ? new URL(target) : undefined;
  return url === undefined ? withForwardSlashes(normalize(target)) : `${url.origin}${url.pathname}`;
}

/** Names a job by its filters and by where its metrics go. The name is a hash, because the path of a URL may be a secret. */
const jobsOf = (options: RunCommandOptions): readonly string[] =>
  requestedMetrics(options).map(({ target = '' }) => hash('sha256', JSON.stringify([placeOf(target), filterOptionsOf(options)])));

/** Stores the findings that a run exports, and returns the earlier ones that its metrics must repeat. The history must have the run. */
export function recordExport(run: Assessment, series: string, options: RunCommandOptions, store: HistoryStore): readonly OpenFinding[] {
  const jobs = jobsOf(options);
  if (jobs.length === 0) return [];
  const { reported, repeated } = findingsToExport(run, store.metrics.findings(series), store.runs(series, ALL_TIME));
  const owner = { name: run.document.cluster, series, scope: scopeOf(run.view.record.started, allChecks) };
  store.metrics.save(owner, jobs, [...reported, ...repeated]);
  return repeated;
}

/** Exports a night that a mistake in its files or variables has stopped: an inconclusive run, with the findings that are still open. */
export async function exportMistake(
  options: RunCommandOptions,
  history: BestEffortHistory,
  io: Io,
  onReportLost: (error: unknown) => void,
): Promise<void> {
  const jobs = jobsOf(options);
  const declared = jobs.length === 0 ? undefined : await nameHere(io, options.cluster);
  if (declared === undefined) return;
  const run = await history.use(async (store) => {
    const owners = jobs.flatMap((job) => store.metrics.owners(job));
    // The mistake may be a misspelt key `name`.
    const owner = owners.find(({ name }) => name === declared.name) ?? (declared.isDefault ? owners[0] : undefined);
    if (owner === undefined) return { cluster: declared.name, scope: filterOptionsOf(options).join(' '), openFindings: [] };
    const { name, series, scope } = owner;
    return { cluster: name, scope, openFindings: stillOpen(store.metrics.findings(series), store.runs(series, ALL_TIME)) };
  });
  await exportUnstartedRun(options, { ...run, at: io.now().toISOString() }, io, onReportLost);
}
