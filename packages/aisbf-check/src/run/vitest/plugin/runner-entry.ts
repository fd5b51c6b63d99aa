// Our Vitest plugin starts this module as a separate process, which probes the cluster with the user's specs. Vitest exits at once on a
// signal, but a separate process can still clean up its test data.
import { errorReply } from './error-reply.js';
import { CANCEL, type Reply, type RunnerRequest } from './protocol.js';
import { runSpecs, type SpecRun } from './spec-run.js';

const controller = new AbortController();
let run: SpecRun | undefined;

async function handleRequest(request: RunnerRequest): Promise<Reply> {
  if (request.type === 'run') {
    run = await runSpecs(request.job, controller.signal);
    return { type: 'run', notices: run.notices, closing: run.closing };
  }
  if (run === undefined) throw new Error('Failed to get the tests: the run has not started. Please report this as a defect.');
  if (request.type === 'tests') return { type: 'tests', tests: run.testsOf(request.file) };
  return { type: 'retry', outcomes: await run.retry(request.cases, request.retryNumber) };
}

process.on('disconnect', () => controller.abort('Vitest has exited'));
process.on('message', async (message: RunnerRequest | typeof CANCEL) => {
  if (message === CANCEL) return controller.abort('Vitest has cancelled the run');
  const reply = await handleRequest(message).catch(errorReply);
  // The callback swallows the error of a closed channel, because no process waits for the reply then.
  process.send?.(reply, () => undefined);
});
