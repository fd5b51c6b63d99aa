import { runChecks, subjectOf } from 'aisbf-check';
import { messageOf } from 'aisbf-check/commands';
import { plannedTimeout, select } from 'aisbf-check/runs';
import { summaryOf } from '../history/run-summary.js';
import { type ClusterJob, type ClusterJobResult, type ClusterMessage, END_MESSAGE } from './cluster-job.js';

// This program runs one cluster of a fleet. A separate process isolates crashes, and keeps the evaluation of other clusters from distorting its timings.

const interruption = new AbortController();
const end = (): void => interruption.abort('interrupted');

/** The callback also receives the error of a closed channel, which would otherwise crash the process before it has cleaned up. */
const send = (message: ClusterMessage, done: () => void = () => undefined): void => void process.send?.(message, done);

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
    timeoutMs: job.timeoutMs ?? (await plannedTimeout(cluster, selected)),
  });
  const { document, view } = assessment;
  const release = view.record.decided?.release;
  return { run: { document, summary: summaryOf(assessment, checks), release } };
}

// A signal can reach the whole process group. Only the main process forces an exit, and this one cleans up even then.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, end);
process.on('disconnect', end);
process.on('message', (message: ClusterJob | typeof END_MESSAGE) => {
  if (message === END_MESSAGE) return end();
  runJob(message)
    .catch((error: unknown): ClusterJobResult => ({ failure: messageOf(error) }))
    .then((answer) => send(answer, () => process.connected && process.disconnect()));
});
