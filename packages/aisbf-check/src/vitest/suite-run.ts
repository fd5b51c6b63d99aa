import { noop, pick } from 'es-toolkit';
import type { CaseId } from '../model/case-id.js';
import type { RunEvent, RunRecord, Spent } from '../record/events.js';
import { assess } from '../run/assess.js';
import { onlyCases } from '../run/only-cases.js';
import { type RunChecksResult, selectionOf } from '../run/run-checks.js';
import { secretsOf } from '../runner/transports/tokens.js';
import { runInChildProcess } from './child-run.js';
import { errorOf } from './end-test.js';
import type { OnRerun } from './options.js';
import { addSpent, followUpOptions, OF_VITEST, paceNotice, runInSession, type SessionRunOptions } from './session-run.js';
import { StoredRun } from './stored-run.js';
import type { SuitePlan } from './suite-plan.js';

export interface Call {
  readonly folder: string;
  readonly testFile: string;
  /** Whether a re-run in watch mode reuses the stored run or probes again. It is undefined outside watch mode. */
  readonly onRerun: OnRerun | undefined;
  readonly say: (text: string) => void;
  readonly cancellation: AbortSignal;
}

export interface SuiteRun {
  readonly result: RunChecksResult;
  readonly stored: StoredRun;
  readonly folder: string;
  readonly cancellation: AbortSignal;
}

/**
 * Returns the cache key of a run. Runs with equal keys send the same probes with the same tokens.
 * The key holds secrets, so `StoredRun` writes only its hash to disk.
 */
const keyOf = ({ subject: { cluster, checks }, runOptions, isShared }: SuitePlan, caller: string): string =>
  JSON.stringify([
    { ...cluster, file: undefined, pathDigest: undefined, allow: cluster.allow.toSorted() },
    secretsOf(cluster).map((secret) => secret.reveal()),
    checks.map(({ id, version }) => [id, version]),
    selectionOf(runOptions),
    pick(runOptions, ['seed', 'quick', 'shard', 'vantage', 'disambiguate', 'timeoutMs']),
    // A run that is not shared belongs to one caller, so the caller is part of its key.
    isShared ? true : caller,
  ]);

async function reusableRecord(stored: StoredRun, caller: string, { onRerun, say }: Call): Promise<RunRecord | undefined> {
  const record = onRerun === 'probe' ? undefined : await stored.read();
  if (record === undefined || !stored.usage.callers.includes(caller)) return record;
  // This caller has used the record before. Only watch mode reuses the record for a repeated call, and only if the run was complete.
  const isWatchMode = onRerun !== undefined;
  const wasInterrupted = record.ended?.interrupted !== undefined;
  if (!isWatchMode || wasInterrupted) return undefined;
  say(`aisbf-check: judging the run of ${record.started.at} again; no probe is sent. AISBF_CHECK_WATCH=probe probes on every re-run.\n`);
  stored.resetUsage();
  return record;
}

/** A run that may write test data leaves the worker, so that it can remove that data after Ctrl-C. */
const runWhereItCanCleanUp: typeof runInSession = (folder, options) =>
  options.cluster.allow.includes('mutates') ? runInChildProcess(folder, options) : runInSession(folder, options);

async function probeAndStore(
  { subject, runOptions }: SuitePlan,
  stored: StoredRun,
  { folder, cancellation }: Call,
): Promise<RunChecksResult> {
  const events: RunEvent[] = [];
  const onEvent = (event: RunEvent): void => {
    events.push(event);
    runOptions.onEvent?.(event);
  };
  const result = await runWhereItCanCleanUp(folder, { ...runOptions, cluster: subject.cluster, onEvent, cancellation, ...OF_VITEST });
  // A cancelled run is not stored, so that no other file and no re-run judges it.
  if (cancellation.aborted)
    throw errorOf({ state: 'broken', message: 'Failed to test the cluster: the run was cancelled. Please run it again.' });
  stored.saveRecord(events);
  return result;
}

function assessStoredRecord(record: RunRecord, { subject, runOptions }: SuitePlan): RunChecksResult {
  const { now = new Date(), failOn, baseline } = runOptions;
  return { ...assess(record, subject.checks, { now, recordPath: runOptions.record, failOn, baseline }), recordPath: runOptions.record };
}

/**
 * The first test file probes the cluster and stores the record of that run. Other test files, and re-runs in watch mode, evaluate the
 * stored record.
 */
export function runForSuite(plan: SuitePlan, call: Call): Promise<SuiteRun> {
  const caller = JSON.stringify([call.testFile, plan.filters]);
  const stored = new StoredRun(call.folder, keyOf(plan, caller));
  return stored.locked(async () => {
    const record = await reusableRecord(stored, caller, call);
    const result = record === undefined ? await probeAndStore(plan, stored, call) : assessStoredRecord(record, plan);
    stored.addCaller(caller, result.recordPath);
    return { result, stored, folder: call.folder, cancellation: call.cancellation };
  });
}

const optionsAfter = ({ subject, runOptions }: SuitePlan, { result: { view } }: SuiteRun, spent: Spent): SessionRunOptions =>
  followUpOptions({ ...runOptions, cluster: subject.cluster }, view, spent);

function addToRecord({ result, stored }: SuiteRun, { view: { record } }: RunChecksResult): void {
  stored.appendRequests(result.view.record, record.observations, record.ended?.spent);
}

/** Sends a test's own request. Those of all files take turns, so together they never exceed a concurrency limit. */
export function runRequest(
  plan: SuitePlan,
  run: SuiteRun,
  adjustOptions: (options: SessionRunOptions) => SessionRunOptions,
): Promise<RunChecksResult> {
  const { stored, folder } = run;
  return stored.locked(async () => {
    const spent = addSpent(stored.totalSpent(run.result.view.record), stored.usage.reserved);
    const result = await runInSession(folder, { ...adjustOptions(optionsAfter(plan, run, spent)), neverWaits: true });
    addToRecord(run, result);
    return result;
  });
}

/** Sends test cases again. Once the retry waits for the pace, the requests of tests may go, because Vitest limits their time. */
export function runRetry(plan: SuitePlan, run: SuiteRun, cases: ReadonlySet<CaseId>): Promise<RunChecksResult> {
  const { stored, folder, cancellation } = run;
  const printWait = paceNotice();
  return stored.inTurnOfRetries(async () => {
    const result = await stored.locked((release) =>
      runWhereItCanCleanUp(folder, {
        ...optionsAfter(plan, run, stored.totalSpent(run.result.view.record)),
        checks: onlyCases(plan.subject.checks, cases),
        cancellation,
        onEvent: (event) => event.type === 'planned' && stored.reserve(event.worstCase),
        onPaceWait(limit) {
          printWait(limit);
          // The lock awaits this promise too.
          release().catch(noop);
        },
      }),
    );
    await stored.locked(async () => {
      stored.reserve(undefined);
      addToRecord(run, result);
    });
    return result;
  });
}
