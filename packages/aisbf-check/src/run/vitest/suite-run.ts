import { pick } from 'es-toolkit';
import { secretsOf } from '../../probe/transports/tokens.js';
import type { RunEvent, RunRecord } from '../../record/events.js';
import { assess } from '../assess.js';
import { type RunChecksResult, selectionOf } from '../run-checks.js';
import type { OnRerun } from './options.js';
import { followUpOptions, runInSession, type SessionRunOptions } from './session-run.js';
import { StoredRun } from './stored-run.js';
import type { SuitePlan } from './suite-plan.js';

/** Where and by whom `clusterTests` is called. */
export interface Call {
  /** Shared by the workers of one Vitest process. */
  readonly folder: string;
  readonly testFile: string;
  /** Undefined outside watch mode. */
  readonly onRerun: OnRerun | undefined;
  readonly say: (text: string) => void;
}

export interface SuiteRun {
  readonly result: RunChecksResult;
  readonly stored: StoredRun;
  readonly folder: string;
}

/** Two runs of the same key send the same probes with the same tokens. Only its digest is stored. */
const keyOf = ({ subject: { cluster, checks }, runOptions, isShared }: SuitePlan, caller: string): string =>
  JSON.stringify([
    { ...cluster, file: undefined, allow: cluster.allow.toSorted() },
    secretsOf(cluster).map((secret) => secret.reveal()),
    checks.map(({ id, version }) => [id, version]),
    selectionOf(runOptions),
    pick(runOptions, ['seed', 'shard', 'vantage', 'disambiguate', 'timeoutMs']),
    isShared || caller,
  ]);

/** The stored record, if this call may use it. */
async function reusable(stored: StoredRun, caller: string, { onRerun, say }: Call): Promise<RunRecord | undefined> {
  const record = onRerun === 'probe' ? undefined : await stored.read();
  if (record === undefined || !stored.usage.callers.includes(caller)) return record;
  // The same call for the second time: outside watch mode it wants to see the cluster as it is now.
  if (onRerun === undefined || record.ended?.interrupted !== undefined) return undefined;
  say(`aisbf-check: judging the run of ${record.started.at} again; no probe is sent. AISBF_CHECK_WATCH=probe probes on every re-run.\n`);
  stored.resetUsage();
  return record;
}

async function probe({ subject, runOptions }: SuitePlan, stored: StoredRun, folder: string): Promise<RunChecksResult> {
  const events: RunEvent[] = [];
  const onEvent = (event: RunEvent): void => {
    events.push(event);
    runOptions.onEvent?.(event);
  };
  const result = await runInSession(folder, { ...runOptions, cluster: subject.cluster, onEvent });
  stored.keep(events);
  return result;
}

function judge(record: RunRecord, { subject, runOptions }: SuitePlan): RunChecksResult {
  const { now = new Date(), record: recordPath, failOn, baseline } = runOptions;
  return { ...assess(record, subject.checks, { now, recordPath, failOn, baseline }), recordPath };
}

/** The first file of a suite probes; the others wait for it and judge its record. So do re-runs in watch mode. */
export function runForSuite(plan: SuitePlan, call: Call): Promise<SuiteRun> {
  const caller = JSON.stringify([call.testFile, plan.shown]);
  const stored = new StoredRun(call.folder, keyOf(plan, caller));
  return stored.locked(async () => {
    const record = await reusable(stored, caller, call);
    const result = record === undefined ? await probe(plan, stored, call.folder) : judge(record, plan);
    stored.addCaller(caller, result.recordPath);
    return { result, stored, folder: call.folder };
  });
}

/**
 * Runs something after the suite's run, within what is left of its budget. Such runs of all files go one at a time, which is within any
 * limit of concurrency.
 */
export function runFollowUp(
  { subject, runOptions }: SuitePlan,
  { result: { view }, stored, folder }: SuiteRun,
  choose: (options: SessionRunOptions) => SessionRunOptions,
): Promise<RunChecksResult> {
  return stored.locked(async () => {
    const spent = stored.spentWith(view.record);
    const result = await runInSession(folder, choose(followUpOptions({ ...runOptions, cluster: subject.cluster }, view, spent)));
    stored.addLater(view.record, result.view.record.observations, result.view.record.ended?.spent);
    return result;
  });
}
