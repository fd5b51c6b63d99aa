import { runChecks, subjectOf } from 'aisbf-check';
import { messageOf } from 'aisbf-check/commands';
import { plannedTimeout, select } from 'aisbf-check/runs';
import { summariseRun } from '../history/run-summary.js';
import { type ClusterJob, type ClusterJobResult, type ClusterMessage, END_MESSAGE } from './cluster-job.js';

// This program runs one cluster of a fleet. A separate process isolates crashes, and keeps the evaluation of other clusters from distorting its timings.

const interruption = new AbortController();
const interruptRun = (): void => interruption.abort('interrupted');

/** Sends a message to the main process. There is always a callback, because without one a closed channel would crash this process. */
const send = (message: ClusterMessage, done: () => void = () => undefined): void => void process.send?.(message, done);

async function runJob(job: ClusterJob): Promise<ClusterJobResult> {
  // `subjectOf` loads the cluster file and its checks.
  const { cluster: declared, checks } = await subjectOf({ cluster: job.file, allow: job.allow, proxy: job.proxy });
  // The permissions in `job.only` replace those of the cluster file.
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
  // The run detects which AISBF release the nodes have, and stores it under `decided`.
  const release = view.record.decided?.release;
  return { run: { document, summary: summariseRun(assessment, checks), release } };
}

// A signal can reach the whole process group. This process never exits on one: it ends the run early and removes its test data.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interruptRun);
process.on('disconnect', interruptRun);
process.on('message', (message: ClusterJob | typeof END_MESSAGE) => {
  if (message === END_MESSAGE) return interruptRun();
  runJob(message)
    .catch((error: unknown): ClusterJobResult => ({ failure: messageOf(error) }))
    .then((result) => send(result, () => process.connected && process.disconnect()));
});
