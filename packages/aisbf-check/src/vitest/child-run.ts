import { getCACertificates } from 'node:tls';
import { omit } from 'es-toolkit';
import { allChecks } from '../checks/registry.js';
import { messageOf } from '../model/message-of.js';
import type { RunEvent } from '../record/events.js';
import { assess } from '../run/assess.js';
import { type RunChecksResult, recordOf } from '../run/run-checks.js';
import { CALLBACKS, type Callback, type ChildJob } from './child-job.js';
import { describeCheck, serveChecks } from './remote-checks.js';
import { RunnerProcess } from './runner-process.js';
import type { SessionRunOptions } from './session-run.js';

function jobOf(folder: string, options: SessionRunOptions): ChildJob {
  const { checks = allChecks, baseline, env } = options;
  return {
    folder,
    options: { ...omit(options, [...CALLBACKS, 'checks', 'baseline', 'signal', 'cancellation']), env: env && { ...env } },
    checks: checks.map(describeCheck),
    callbacks: CALLBACKS.filter((name) => name === 'onEvent' || options[name] !== undefined),
    baseline: baseline && { name: baseline.name, findings: baseline.findings, record: baseline.view?.record },
    authorities: getCACertificates(),
  };
}

/**
 * Does what `runInSession` does, but a runner process sends the probes. Vitest kills its workers as soon as it gets a signal, and that process
 * can still remove its test data. Callbacks, signals and own checks stay in this process.
 */
export async function runInChildProcess(folder: string, options: SessionRunOptions): Promise<RunChecksResult> {
  const { checks = allChecks, now = new Date(), failOn, baseline } = options;
  const events: RunEvent[] = [];
  const callbacks = {
    ...options,
    onEvent(event: RunEvent): void {
      events.push(event);
      options.onEvent?.(event);
    },
  };
  const failure = new AbortController();
  function onCallback({ name, args }: Callback): void {
    const callback = callbacks[name];
    try {
      if (callback !== undefined) Reflect.apply(callback, undefined, args);
    } catch (error) {
      failure.abort(error);
    }
  }
  const runner = new RunnerProcess({ type: 'probe', job: jobOf(folder, options) }, { onCallback, onCall: serveChecks(checks) });
  const signal = AbortSignal.any([failure.signal, options.signal, options.cancellation].filter((given) => given !== undefined));
  const cancel = (): void => runner.cancel(messageOf(signal.reason));
  if (signal.aborted) cancel();
  signal.addEventListener('abort', cancel);
  const reply = await runner.started;
  signal.removeEventListener('abort', cancel);
  runner.close();
  failure.signal.throwIfAborted();
  if (reply.type === 'error') throw new Error(reply.error.message);
  const recordPath = reply.type === 'probe' ? reply.recordPath : undefined;
  return { ...assess(recordOf(events, recordPath), checks, { now, recordPath, failOn, baseline }), recordPath };
}
