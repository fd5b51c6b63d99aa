import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { packageFolder } from '../../../model/package-info.js';
import { CANCEL, type Reply, type RunJob, type RunnerRequest, type WorkerRequest } from './protocol.js';

const runnerExitReply = (why: string): Reply => ({
  type: 'error',
  error: { state: 'broken', message: `Failed to run the specs: the process that runs them ${why}. Please run them again.` },
});

/** The process that probes the cluster during one run of Vitest. It handles one request at a time. */
export class RunnerProcess {
  readonly #child: ChildProcess;
  /** The runner's reply to the initial job, which arrives when the run has finished or failed to start. */
  readonly started: Promise<Reply>;
  #lastReply: Promise<unknown>;
  #onReply: (reply: Reply) => void = () => undefined;
  /** The error with which all requests end after the process has exited. */
  #lost: Reply | undefined;

  constructor(job: RunJob, options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv }) {
    this.#child = fork(join(packageFolder(), 'dist', 'vitest', 'runner-entry.js'), {
      ...options,
      execArgv: [],
      serialization: 'advanced',
      // Vitest's stdout may hold a JSON report, so whatever a check of the user prints goes to stderr.
      stdio: ['ignore', 2, 2, 'ipc'],
    });
    this.#child.on('message', (reply: Reply) => this.#onReply(reply));
    this.#child.on('error', (error) => this.#lose(`failed (${error.message})`));
    this.#child.on('exit', (code, signal) => this.#lose(`ended with ${signal ?? `exit code ${code}`}`));
    this.started = this.#send({ type: 'run', job });
    this.#lastReply = this.started;
  }

  /** Queues a request behind the earlier ones. If the run could not start, every request gets that error. */
  request(request: WorkerRequest): Promise<Reply> {
    const reply = this.#lastReply.then(async () => {
      const started = await this.started;
      return started.type === 'error' ? started : this.#send(request);
    });
    this.#lastReply = reply;
    return reply;
  }

  cancel(): void {
    if (this.#child.connected) this.#child.send(CANCEL);
  }

  /** Disconnects from the process, which then cleans up its test data and exits. */
  close(): void {
    if (this.#child.connected) this.#child.disconnect();
  }

  #send(request: RunnerRequest): Promise<Reply> {
    return new Promise((resolve) => {
      if (this.#lost !== undefined) return resolve(this.#lost);
      this.#onReply = resolve;
      this.#child.send(request);
    });
  }

  #lose(why: string): void {
    this.#lost ??= runnerExitReply(why);
    this.#onReply(this.#lost);
  }
}
