import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Interrupt, messageOf } from 'aisbf-check/commands';
import { type ClusterAnswer, type ClusterJob, type ClusterMessage, END } from './cluster-job.js';

/** Why a cluster has no result after Ctrl-C. */
export const INTERRUPTED = 'interrupted before it began';

const packageFolder = (): string => dirname(createRequire(import.meta.url).resolve('aisbf-check-nightly/package.json'));

/** Runs a cluster in a process of its own. Whatever happens to that process is an answer too. */
export async function runCluster(
  job: ClusterJob,
  env: Readonly<Record<string, string | undefined>>,
  { signal, onTestData }: Interrupt,
): Promise<ClusterAnswer> {
  const child = fork(join(packageFolder(), 'dist', 'fleet', 'cluster-process.js'), {
    env: { ...env },
    execArgv: [],
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  // A process that has ended cannot be told any more: how it ended says why.
  const tell = (message: ClusterJob | typeof END): void => void child.send(message, () => undefined);
  const end = (): void => tell(END);
  signal.addEventListener('abort', end);
  let answer: ClusterAnswer | undefined;
  child.on('message', (message: ClusterMessage) => {
    if ('testData' in message) onTestData(message.testData);
    else answer = message;
  });
  try {
    const said = child.stderr === null ? '' : text(child.stderr);
    tell(job);
    const [code, killedBy] = await once(child, 'exit');
    if (answer === undefined && signal.aborted) return { failure: INTERRUPTED };
    const last = (await said).trim().split('\n').at(-1) ?? '';
    return answer ?? { failure: `its process ended with ${killedBy ?? `exit code ${code}`}${last === '' ? '' : `: ${last}`}` };
  } catch (error) {
    return { failure: messageOf(error) };
  } finally {
    signal.removeEventListener('abort', end);
  }
}
