import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Io, messageOf, terminalText } from 'aisbf-check/commands';
import { type ClusterJob, type ClusterJobResult, type ClusterListeners, type ClusterMessage, END_MESSAGE } from './cluster-job.js';

export const INTERRUPTED = 'interrupted before it began';

const packageFolder = (): string => dirname(createRequire(import.meta.url).resolve('aisbf-check-nightly/package.json'));

/** If the child process crashes, the result is a failure, not an exception. */
export async function runCluster(
  job: ClusterJob,
  { env, stderr: log }: Io,
  { signal, onTestData, onRecordLost }: ClusterListeners,
): Promise<ClusterJobResult> {
  const child = fork(join(packageFolder(), 'dist', 'fleet', 'cluster-process.js'), {
    env: { ...env },
    execArgv: [],
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  // Sending to a process that has exited fails. That error is ignored, because the exit status explains more.
  const send = (message: ClusterJob | typeof END_MESSAGE): void => void child.send(message, () => undefined);
  const requestEnd = (): void => send(END_MESSAGE);
  signal.addEventListener('abort', requestEnd);
  let result: ClusterJobResult | undefined;
  child.on('message', (message: ClusterMessage) => {
    if ('testData' in message) onTestData(message.testData);
    else if ('recordLost' in message) onRecordLost(message.recordLost);
    else if ('warning' in message) log.write(terminalText(`Warning: ${job.name}: ${message.warning}\n`));
    else result = message;
  });
  try {
    const stderr = child.stderr === null ? '' : text(child.stderr);
    send(job);
    const [code, killedBy] = await once(child, 'exit');
    if (result === undefined && signal.aborted) return { failure: INTERRUPTED };
    const lastLine = (await stderr).trim().split('\n').at(-1) ?? '';
    if (result !== undefined) return result;
    const exitStatus = killedBy ?? `exit code ${code}`;
    const detail = lastLine === '' ? '' : `: ${lastLine}`;
    return { failure: `its process ended with ${exitStatus}${detail}` };
  } catch (error) {
    return { failure: messageOf(error) };
  } finally {
    signal.removeEventListener('abort', requestEnd);
  }
}
