import { messageOf } from 'aisbf-check/commands';
import { assessmentFor, plannedTimeout, runChecks, select, subjectOf } from 'aisbf-check/runs';
import { summariseRun } from '../history/run-summary.js';
import { type ClusterJob, type ClusterJobResult, type ClusterMessage, END_MESSAGE } from './cluster-job.js';

// Each cluster has its own process, so that a crash affects only that cluster, and the CPU work for other clusters does not distort the
// measured response times.

const interruption = new AbortController();
// The name of a signal tells the judge that the missing responses say nothing about the cluster.
const interruptRun = (): void => interruption.abort('SIGINT');

/** Sends a message to the main process. Without a callback, `process.send` would crash this process if the channel is closed. */
const send = (message: ClusterMessage, done: () => void = () => undefined): void => void process.send?.(message, done);

function disconnect(): void {
  if (process.connected) process.disconnect?.();
}

async function runJob(job: ClusterJob): Promise<ClusterJobResult> {
  const { cluster: declared, checks } = await subjectOf({ cluster: job.file, allow: job.allow, proxy: job.proxy });
  const cluster = { ...declared, name: job.name, allow: job.only ?? declared.allow };
  const selected = select(checks, cluster, job);
  const assessment = await runChecks({
    cluster,
    ...selected,
    record: job.record,
    failOn: job.failOn,
    now: new Date(job.now),
    signal: interruption.signal,
    onTestData: (testData) => send({ testData }),
    onRecordLost: ({ message }) => send({ recordLost: message }),
    onWarning: (warning) => send({ warning }),
    timeoutMs: job.timeoutMs ?? (await plannedTimeout(cluster, selected)),
  });
  const { document, view } = assessment;
  const release = view.record.decided?.release;
  return {
    run: { document, documentForAlerts: assessmentFor('service', assessment).document, summary: summariseRun(assessment, checks), release },
  };
}

// A signal can reach the whole process group. This process never exits on one: it ends the run early and removes its test data.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interruptRun);
process.on('disconnect', interruptRun);
process.on('message', (message: ClusterJob | typeof END_MESSAGE) => {
  if (message === END_MESSAGE) return interruptRun();
  runJob(message)
    .catch((error: unknown): ClusterJobResult => ({ failure: messageOf(error) }))
    .then((result) => send(result, disconnect));
});
