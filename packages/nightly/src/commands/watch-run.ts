import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RunChecksResult, runChecks, subjectOf } from 'aisbf-check';
import { type Io, onInterrupt, plural, recordPath, shortPath, styleOf, takesColor } from 'aisbf-check/commands';
import { type ClusterState, changesBetween, clusterStateOf, headlineOf, renderGrid, select, updatedState } from 'aisbf-check/runs';
import { budgetLeft, isUsedUp, NOTHING, sumOf } from '../watch/budget-left.js';
import { clockTime, WatchLog } from '../watch/changes.js';
import { screenOf } from '../watch/screen.js';
import type { WatchOptions } from './watch-options.js';

const WIDTH = 80;
/** Of a watch that no run came to an end in. */
const INCONCLUSIVE = 2;

/** The state of the cluster as the last run saw it. */
function stateOf({ view, document }: RunChecksResult, { stderr, env }: Io): string {
  const style = styleOf(takesColor(stderr, env));
  const live = document.findings.filter(({ waived }) => waived === null);
  const headline = headlineOf(document)?.text ?? live.map(({ title }) => title).join('\n');
  return `\n${renderGrid(view, style, stderr.columns ?? WIDTH)}\n\n${headline}`;
}

/** Waits until then, or until the signal. */
async function until(time: number, signal: AbortSignal): Promise<void> {
  const ms = time - Date.now();
  if (ms > 0) await sleep(ms, undefined, { signal }).catch(() => undefined);
}

/** A run that ended, and whether anything had changed in it. */
interface Round {
  readonly result: RunChecksResult;
  readonly hasChanges: boolean;
  /** What all runs so far saw of the cluster. */
  readonly known: ClusterState;
}

const removeRecord = async ({ recordPath: path }: RunChecksResult): Promise<void> => {
  if (path !== undefined) await rm(path, { force: true });
};

/**
 * Probes a cluster every so often and shows what changes. Keeps the records of the runs in which something changed, and of the last one. Ends
 * with the exit code of the last run that was not cut short.
 */
export async function watch(options: WatchOptions, io: Io): Promise<void> {
  const { cluster, checks } = await subjectOf({ cluster: options.cluster, allow: options.allow, proxy: options.proxy, env: io.env });
  const selected = select(checks, cluster, options);
  let next = Date.now();
  const end = options.for === undefined ? Number.POSITIVE_INFINITY : next + options.for;
  using interrupt = onInterrupt(io.stderr);
  const { signal } = interrupt;
  const screen = screenOf(io);
  const log = new WatchLog(screen.say, io.now);
  let last: Round | undefined;
  let [spent, runs] = [NOTHING, 0];
  screen.say([`${clockTime(io.now())}  watching ${cluster.name}`]);
  while (next < end) {
    await until(next, signal);
    const budget = budgetLeft(cluster.budget ?? {}, spent);
    if (signal.aborted || isUsedUp(budget)) break;
    const path = recordPath(undefined, cluster, io);
    const record = path === undefined ? undefined : shortPath(path, io.cwd);
    const linesBefore = log.lines;
    const result = await runChecks({
      cluster: { ...cluster, budget },
      ...selected,
      record,
      signal,
      onTestData: interrupt.onTestData,
      first: options.first,
      onFinding: (finding) => log.found(finding),
      now: io.now(),
    });
    interrupt.reportLeftovers();
    spent = sumOf(spent, result.view.record.ended?.spent ?? NOTHING);
    runs += 1;
    // What Ctrl-C cut short says nothing about what changed.
    if (signal.aborted && last !== undefined) {
      if (log.lines === linesBefore) await removeRecord(result);
      break;
    }
    const state = clusterStateOf(result.view);
    log.ended(result, last === undefined ? [] : changesBetween(last.known, state));
    // `changes` compares with the last green run.
    const wasLastGreen = last?.result.document.exitCode === 0 && result.document.exitCode !== 0;
    if (last !== undefined && !last.hasChanges && !wasLastGreen) await removeRecord(last.result);
    last = { result, hasChanges: log.lines > linesBefore, known: updatedState(last?.known, state) };
    next = Math.max(Date.now(), next + options.every);
    screen.show(`${stateOf(result, io)}\n${next < end ? `next run ${clockTime(new Date(next))}; Ctrl-C ends` : ''}`);
  }
  if (last !== undefined) screen.show(stateOf(last.result, io));
  screen.end();
  io.stderr.write(`${plural(runs, 'run')}, ${plural(spent.requests, 'request')}, ${plural(spent.completions, 'completion')}\n`);
  if (last?.result.recordPath !== undefined) io.stderr.write(`record of the last run: ${last.result.recordPath}\n`);
  io.end(last?.result.document.exitCode ?? INCONCLUSIVE);
}
