// The plugin and `clusterTests` start this module as a separate process, which probes the cluster. Vitest exits at once on a signal, and
// kills its workers, but a separate process can still clean up its test data.
import { omit } from 'es-toolkit';
import { runChildJob } from './child-job.js';
import { errorReply } from './plugin/error-reply.js';
import type { Cancellation, Reply, RunnerMessage, RunnerRequest } from './plugin/protocol.js';
import type { SpecRun } from './plugin/run-report.js';
import { runSpecs } from './plugin/spec-run.js';
import { packSecrets, unpackSecrets } from './secret-transfer.js';

const controller = new AbortController();
let run: SpecRun | undefined;

// The callback swallows the error of a closed channel, because no process waits for the message then.
const send = (message: RunnerMessage): void => void process.send?.(packSecrets(message), () => undefined);

async function handleRequest(request: RunnerRequest): Promise<Reply> {
  if (request.type === 'probe') {
    const recordPath = await runChildJob(request.job, controller.signal, (callback) => send({ type: 'callback', ...callback }));
    return { type: 'probe', recordPath };
  }
  if (request.type === 'run') {
    run = await runSpecs(request.job, controller.signal, (update) => send({ type: 'update', update }));
    return { type: 'run', ...omit(run, ['testsOf', 'retry']) };
  }
  if (run === undefined) throw new Error('Failed to get the tests: the run has not started. Please report this as a defect.');
  if (request.type === 'tests') return { type: 'tests', tests: run.testsOf(request.file) };
  return { type: 'retry', outcomes: await run.retry(request.cases, request.retryNumber) };
}

process.on('disconnect', () => controller.abort('Vitest has exited'));
process.on('message', async (message: RunnerRequest | Cancellation) => {
  if (message.type === 'cancel') return controller.abort(message.reason);
  send(await handleRequest(unpackSecrets(message)).catch(errorReply));
});
