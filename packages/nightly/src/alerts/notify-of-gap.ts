import { basename } from 'node:path';
import type { Io, RunCommandOptions } from 'aisbf-check/commands';
import { displayPath } from 'aisbf-check/commands';
import type { Document } from 'aisbf-check/runs';
import { headlineOf, type LocalNotify, notifySecrets, Redactor, shareableMistakes, type TimeLimit } from 'aisbf-check/runs';
import { filterOptionsOf } from '../commands/filter-options.js';
import { coversPermissions } from '../history/episodes.js';
import type { TestingGap } from '../history/gap-table.js';
import type { HistoryStore } from '../history/store.js';
import { shorten } from './channels/shorten.js';
import { dueAlerts } from './due-alerts.js';
import { withUsableChannels } from './require-notify-values.js';
import type { RunProblems } from './run-problems.js';
import { sendAlertsToAllChannels } from './send-through-all.js';

export interface Obstacle {
  readonly title: string;
  readonly firstCheck: string;
}

const MAX_REASON_LENGTH = 1_000;

export const obstacleOfError = (error: unknown): Obstacle => ({
  title: 'Could not run the specs and checks',
  firstCheck: shareableMistakes(error),
});

export function obstacleOfRun(document: Document): Obstacle | undefined {
  if (document.exitCode !== 2) return undefined;
  const subject = document.inconclusive.some(({ check }) => check === 'specs') ? 'specs' : 'checks';
  return {
    title: `Some ${subject} did not run or have no result`,
    firstCheck: headlineOf(document, true)?.text ?? '',
  };
}

/** Names a job by its command line, because the series of a run is unknown if its cluster file has a mistake. */
function jobOf({ file, name }: LocalNotify, options: RunCommandOptions, { cwd }: Io): string {
  const path = displayPath(file, cwd);
  // A file outside the working directory may be a temporary copy, in another folder each night.
  const clusterFile = path.startsWith('..') ? `${name} ${basename(path)}` : path;
  return [clusterFile, ...filterOptionsOf(options)].join(' ');
}

interface JobRun {
  readonly settings: LocalNotify;
  readonly options: RunCommandOptions;
  readonly obstacle: Obstacle | undefined;
  readonly problems: RunProblems;
}

function gapAfter(
  { settings, options: { allow = [] }, obstacle }: JobRun,
  latest: TestingGap | undefined,
  at: string,
): TestingGap | undefined {
  const open = latest?.until === null ? latest : undefined;
  if (obstacle !== undefined)
    return { cluster: settings.name, from: at, until: null, ...open, runs: (open?.runs ?? 0) + 1, allowed: allow };
  return open !== undefined && coversPermissions(allow, open.allowed) ? { ...open, until: at } : latest;
}

/** Sends one alert when a job can no longer test, and one when it can again. */
export async function notifyOfGap(run: JobRun, store: HistoryStore, io: Io, limit?: TimeLimit): Promise<void> {
  const { settings, options, obstacle, problems } = run;
  const job = jobOf(settings, options, io);
  const now = io.now();
  const gap = gapAfter(run, store.gaps.get(job), now.toISOString());
  if (gap === undefined || (gap.until === null && obstacle === undefined)) return;
  store.gaps.set(job, gap);

  const notify = withUsableChannels(settings.notify);
  const redactor = new Redactor(notifySecrets(notify));
  const fingerprint = `could-not-test: ${job}`;
  const title = obstacle?.title ?? 'The specs and checks are running again';
  const episode = { ...gap, fingerprint, title, severity: 'error', seen: gap.from, before: 0, isWaived: false } as const;
  const firstCheck = shorten(redactor.text(obstacle?.firstCheck ?? ''), MAX_REASON_LENGTH);
  const rules = { now, remindAfterHours: Number.POSITIVE_INFINITY, findings: new Map([[fingerprint, { firstCheck }]]) };
  await sendAlertsToAllChannels(
    { name: gap.cluster, notify, redactor, problems },
    (sent) => dueAlerts(gap.cluster, [episode], sent, rules),
    store,
    io,
    limit,
  );
}
