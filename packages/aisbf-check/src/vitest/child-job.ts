// This module runs in the runner process, for a run of `clusterTests`.
import { setDefaultCACertificates } from 'node:tls';
import { contractOf } from '../contracts/registry.js';
import type { Baseline } from '../diagnose/policy/baseline.js';
import { judgeRecord } from '../judge/judge.js';
import type { RunRecord } from '../record/events.js';
import { type CheckDescription, checkFrom } from './remote-checks.js';
import { runInSession, type SessionRunOptions } from './session-run.js';

export const CALLBACKS = [
  'onEvent',
  'onJudged',
  'onFinding',
  'onWaiting',
  'onPending',
  'onTestData',
  'onWarning',
  'onRecordLost',
  'onPaceWait',
] as const;

export interface Callback {
  readonly name: (typeof CALLBACKS)[number];
  readonly args: readonly unknown[];
}

/** The options of a run, as plain data. */
export interface ChildJob {
  readonly folder: string;
  readonly options: Omit<SessionRunOptions, Callback['name'] | 'checks' | 'baseline' | 'signal' | 'cancellation'>;
  readonly checks: readonly CheckDescription[];
  /** The callbacks that the worker has. */
  readonly callbacks: readonly Callback['name'][];
  /** A known finding must not end the run early. */
  readonly baseline: (Omit<Baseline, 'view'> & { readonly record: RunRecord | undefined }) | undefined;
  /** The test file or an option of Node.js may have changed which authorities the worker trusts. */
  readonly authorities: readonly string[];
}

/** Returns the path of the record, if one was written. */
export async function runChildJob(job: ChildJob, signal: AbortSignal, send: (callback: Callback) => void): Promise<string | undefined> {
  setDefaultCACertificates(job.authorities);
  const checks = job.checks.map(checkFrom);
  const earlier = job.baseline?.record;
  const baseline = job.baseline && { ...job.baseline, ...(earlier && { view: judgeRecord(earlier, checks, contractOf) }) };
  const callbacks = Object.fromEntries(job.callbacks.map((name) => [name, (...args: unknown[]) => send({ name, args })]));
  const { recordPath } = await runInSession(job.folder, { ...job.options, ...callbacks, checks, baseline, signal });
  return recordPath;
}
