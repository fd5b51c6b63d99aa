// `probeInChildProcess` starts this module. It sends the events of one run to its parent, and cleans up if that parent is killed.
import { setDefaultCACertificates } from 'node:tls';
import { noop } from 'es-toolkit';
import { messageOf } from '../model/is-error.js';
import type { ChildJob, ChildMessage } from './child-run.js';
import { OF_VITEST, runInSession } from './session-run.js';
import { planSuite } from './suite-plan.js';

const cancellation = new AbortController();
const cancel = (): void => cancellation.abort('Vitest has cancelled the run');
// The callback swallows the error of a closed channel.
const send = (message: ChildMessage, done: () => void = noop): void => void process.send?.(message, () => done());

async function run({ options, folder, authorities }: ChildJob): Promise<void> {
  setDefaultCACertificates(authorities);
  // The parent has printed the warnings about the cluster file.
  const { subject, runOptions } = await planSuite({ ...options, onWarning: noop });
  await runInSession(folder, {
    ...runOptions,
    ...OF_VITEST,
    cluster: subject.cluster,
    onWarning: (text) => send({ type: 'warning', text }),
    onEvent: (event) => send({ type: 'event', event }),
    cancellation: cancellation.signal,
  });
}

process.on('disconnect', cancel);
process.on('message', async (message: ChildJob | 'cancel') => {
  if (message === 'cancel') return cancel();
  const error = await run(message).then(() => undefined, messageOf);
  send({ type: 'end', error }, () => process.exit());
});
