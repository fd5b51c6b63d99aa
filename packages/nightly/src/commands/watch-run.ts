import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Io, onInterrupt, plural, recordPath, shortPath, styleOf, takesColor } from 'aisbf-check/commands';
import {
  ChatLog,
  type ClusterState,
  changesBetween,
  clusterStateOf,
  headlineOf,
  paceWaitText,
  type RunChecksResult,
  renderGrid,
  runAndFollow,
  select,
  subjectOf,
  updatedState,
  withCurrentNodes,
} from 'aisbf-check/runs';
import { addRunToSpent, budgetLeft, isUsedUp, NOTHING_SPENT } from '../watch/budget-left.js';
import { createWatchScreen } from '../watch/screen.js';
import { clockTime, WatchLog } from '../watch/watch-log.js';
import type { WatchOptions } from './watch-options.js';

const DEFAULT_COLUMNS = 80;
const INCONCLUSIVE = 2;

function renderStatus({ view, document }: RunChecksResult, { stderr, env }: Io): string {
  const style = styleOf(takesColor(stderr, env));
  const unwaived = document.findings.filter(({ waived }) => waived === null);
  const headline = headlineOf(document)?.text ?? unwaived.map(({ title }) => title).join('\n');
  return `\n${renderGrid(view, style, stderr.columns ?? DEFAULT_COLUMNS)}\n\n${headline}`;
}

/** Node fires a timer at once if it is set for longer than this. */
const MAX_TIMER_MS = 2 ** 31 - 1;

async function sleepUntil(time: number, signal: AbortSignal): Promise<void> {
  for (let leftMs = time - Date.now(); leftMs > 0 && !signal.aborted; leftMs -= MAX_TIMER_MS)
    await sleep(Math.min(leftMs, MAX_TIMER_MS), undefined, { signal }).catch(() => undefined);
}

interface FinishedRun {
  readonly result: RunChecksResult;
  readonly hasChanges: boolean;
  readonly clusterState: ClusterState;
}

const removeRecord = async ({ recordPath }: RunChecksResult, { cwd }: Io): Promise<void> => {
  if (recordPath !== undefined) await rm(resolve(cwd, recordPath), { force: true });
};

/**
 * Probes a cluster at an interval and shows what changes. It keeps the records of the runs in which something changed, and of the last run.
 * Exits with the code of the last run that was not interrupted.
 */
export async function watch(options: WatchOptions, io: Io): Promise<void> {
  const { cluster, checks } = await subjectOf({
    cluster: options.cluster,
    allow: options.allow,
    proxy: options.proxy,
    env: io.env,
    cwd: io.cwd,
  });
  const selected = select(checks, cluster, options, io.cwd);
  let nextRunAt = Date.now();
  const endsAt = options.for === undefined ? Number.POSITIVE_INFINITY : nextRunAt + options.for;
  using interrupt = onInterrupt(io.stderr);
  const { signal } = interrupt;
  const screen = createWatchScreen(io);
  const log = new WatchLog(screen.say, io.now);
  let lastRun: FinishedRun | undefined;
  let spent = NOTHING_SPENT;
  let runs = 0;
  const chatLog = new ChatLog();
  const statusWith = (footer: string): string => `${lastRun === undefined ? '' : renderStatus(lastRun.result, io)}\n${footer}`;
  screen.say([`${clockTime(io.now())}  watching ${cluster.name}`]);
  while (nextRunAt < endsAt) {
    await sleepUntil(nextRunAt, signal);
    const budget = budgetLeft(cluster.budget ?? {}, spent);
    if (signal.aborted || isUsedUp(budget)) break;
    const recordOption = undefined;
    const path = recordPath(recordOption, cluster, io);
    const record = path === undefined ? undefined : shortPath(path, io.cwd);
    const logLinesBeforeRun = log.lines;
    const result = await runAndFollow({
      cluster: { ...(await withCurrentNodes(cluster)), budget },
      ...selected,
      record,
      cwd: io.cwd,
      onRecordLost: ({ message }) => screen.say([message]),
      signal,
      onTestData: interrupt.onTestData,
      pace: { log: chatLog, onWait: (limit) => screen.show(statusWith(limit ? paceWaitText(limit) : '')) },
      first: options.first,
      onFinding: (finding) => log.found(finding),
      now: io.now(),
    });
    interrupt.reportLeftovers();
    spent = addRunToSpent(spent, result.view.record.ended?.spent ?? NOTHING_SPENT);
    runs += 1;
    // An interrupted run is incomplete, so it is not compared with the previous run. Its record is kept only if it logged a finding.
    if (signal.aborted && lastRun !== undefined) {
      if (log.lines === logLinesBeforeRun) await removeRecord(result, io);
      break;
    }
    const state = clusterStateOf(result.view);
    log.ended(result, lastRun === undefined ? [] : changesBetween(lastRun.clusterState, state));
    // The record of the last passing run is kept too, because the `changes` command compares later runs with it.
    const hasStoppedPassing = lastRun?.result.document.exitCode === 0 && result.document.exitCode !== 0;
    const keepsPreviousRecord = lastRun?.hasChanges === true || hasStoppedPassing;
    if (lastRun !== undefined && !keepsPreviousRecord) await removeRecord(lastRun.result, io);
    lastRun = { result, hasChanges: log.lines > logLinesBeforeRun, clusterState: updatedState(lastRun?.clusterState, state) };
    nextRunAt = Math.max(Date.now(), nextRunAt + options.every);
    const footer = nextRunAt < endsAt ? `next run ${clockTime(new Date(nextRunAt))}; Ctrl-C ends` : '';
    screen.show(statusWith(footer));
  }
  if (lastRun !== undefined) screen.show(renderStatus(lastRun.result, io));
  screen.end();
  io.stderr.write(`${plural(runs, 'run')}, ${plural(spent.requests, 'request')}, ${plural(spent.completions, 'chat')}\n`);
  if (lastRun?.result.recordPath !== undefined) io.stderr.write(`record of the last run: ${lastRun.result.recordPath}\n`);
  io.end(lastRun?.result.document.exitCode ?? INCONCLUSIVE);
}
