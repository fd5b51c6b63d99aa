// Vitest 5 kills its workers as soon as it gets a signal. So a run that writes test data needs a process of its own to remove it.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { isJSONValue, noop } from 'es-toolkit';
import { allChecks } from '../checks/registry.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { packageFolder } from '../model/package-info.js';
import type { RunEvent } from '../record/events.js';
import type { SuiteOptions } from './options.js';
import type { SuitePlan } from './suite-plan.js';

export interface ChildJob {
  readonly options: SuiteOptions<string>;
  readonly folder: string;
  /** The test file or an option of Node.js may have changed which authorities the worker trusts. */
  readonly authorities: readonly string[];
}

export type ChildMessage =
  | { readonly type: 'event'; readonly event: RunEvent }
  | { readonly type: 'warning'; readonly text: string }
  | { readonly type: 'end'; readonly error: string | undefined };

/** Only JSON can leave this process. A team's own check stays too, because a second copy of its module may have other values. */
export const needsChildProcess = ({ subject, options }: SuitePlan): boolean =>
  subject.cluster.allow.includes('mutates') &&
  subject.checks.every((check) => allChecks.includes(check)) &&
  isJSONValue(omitUndefined({ ...options, env: undefined }));

/** Returns the events of the run's record. */
export async function probeInChildProcess(
  { options, runOptions }: SuitePlan,
  folder: string,
  cancellation: AbortSignal,
): Promise<readonly RunEvent[]> {
  const child = fork(join(packageFolder(), 'dist', 'vitest', 'suite-entry.js'), { execArgv: [] });
  const events: RunEvent[] = [];
  let error: string | undefined = 'Failed to test the cluster: the process that probes it ended early. Please run it again.';
  child.on('message', (message: ChildMessage) => {
    if (message.type === 'event') events.push(message.event);
    else if (message.type === 'warning') runOptions.onWarning?.(message.text);
    else error = message.error;
  });
  const job: ChildJob = { options: { ...options, env: options.env && { ...options.env } }, folder, authorities: getCACertificates() };
  child.send(job);
  const cancel = (): void => void child.send('cancel', noop);
  if (cancellation.aborted) cancel();
  cancellation.addEventListener('abort', cancel);
  await once(child, 'close').finally(() => cancellation.removeEventListener('abort', cancel));
  if (error !== undefined) throw new Error(error);
  return events;
}
