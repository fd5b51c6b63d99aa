import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { packageFolder } from '../model/package-info.js';
import {
  CANCEL,
  type Reply,
  type RunJob,
  type RunnerMessage,
  type RunnerRequest,
  type RunUpdate,
  type WorkerRequest,
} from './plugin/protocol.js';

const STDERR_FD = 2;

const runnerExitReply = (why: string): Reply => ({
  type: 'error',
  error: { state: 'broken', message: `Failed to run the specs: the process that runs them ${why}. Please run them again.` },
});

/** A handle on the child process (the runner) that probes the cluster during one run of Vitest. The runner handles one request at a time. */
export class RunnerProcess {
  readonly #child: ChildProcess;
  /** The runner's reply to the initial job. Despite the name, it arrives only when the run has finished or has failed to start. */
  readonly started: Promise<Reply>;
  #lastReply: Promise<unknown>;
  #onReply: (reply: Reply) => void = () => undefined;
  /** The error with which all requests end after the process has exited. */
  #exitReply: Reply | undefined;

  constructor(job: RunJob, options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv }, onUpdate?: (update: RunUpdate) => void) {
    this.#child = fork(join(packageFolder(), 'dist', 'vitest', 'runner-entry.js'), {
      ...options,
      execArgv: [],
      serialization: 'advanced',
      // Vitest's stdout may hold a JSON report, so whatever a custom check prints goes to stderr.
      stdio: ['ignore', STDERR_FD, STDERR_FD, 'ipc'],
    });
    this.#child.on('message', (message: RunnerMessage) =>
      message.type === 'update' ? onUpdate?.(message.update) : this.#onReply(message),
    );
    this.#child.on('error', (error) => this.#failRequests(`failed (${error.message})`));
    this.#child.on('exit', (code, signal) => this.#failRequests(`ended with ${signal ?? `exit code ${code}`}`));
    this.started = this.#send({ type: 'run', job });
    this.#lastReply = this.started;
  }

  /** Queues a request behind the earlier ones. If the run could not start, every request gets that error. */
  request(request: WorkerRequest): Promise<Reply> {
    const reply = this.#lastReply.then(async () => {
      const jobReply = await this.started;
      return jobReply.type === 'error' ? jobReply : this.#send(request);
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
      if (this.#exitReply !== undefined) return resolve(this.#exitReply);
      this.#onReply = resolve;
      this.#child.send(request);
    });
  }

  #failRequests(why: string): void {
    this.#exitReply ??= runnerExitReply(why);
    this.#onReply(this.#exitReply);
  }
}
