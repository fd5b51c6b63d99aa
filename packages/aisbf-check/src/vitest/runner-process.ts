import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { packageFolder } from '../model/package-info.js';
import { CALLS_FD, serveCalls } from './blocking-calls.js';
import type { Callback } from './child-job.js';
import type { Cancellation, Reply, RunnerMessage, RunnerRequest, RunUpdate, StartRequest, WorkerRequest } from './plugin/protocol.js';
import { packSecrets, unpackSecrets } from './secret-transfer.js';

const STDERR_FD = 2;

const runnerExitReply = (why: string): Reply => ({
  type: 'error',
  error: { state: 'broken', message: `Failed to test the cluster: the process that probes it ${why}. Please run it again.` },
});

interface RunnerOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly onUpdate?: (update: RunUpdate) => void;
  readonly onCallback?: (callback: Callback) => void;
  /** Handles a call for which the runner blocks. */
  readonly onCall?: (call: never) => unknown;
}

/** A handle on the child process (the runner) that probes the cluster, for the plugin or for `clusterTests`. It handles one request at a time. */
export class RunnerProcess {
  readonly #child: ChildProcess;
  /** The runner's reply to the initial job. Despite the name, it arrives only when the run has finished or has failed to start. */
  readonly started: Promise<Reply>;
  #lastReply: Promise<unknown>;
  #onReply: (reply: Reply) => void = () => undefined;
  /** The error with which all requests end after the process has exited. */
  #exitReply: Reply | undefined;

  constructor(start: StartRequest, { cwd, env, onUpdate, onCallback, onCall }: RunnerOptions) {
    this.#child = fork(join(packageFolder(), 'dist', 'vitest', 'runner-entry.js'), {
      cwd,
      env,
      execArgv: [],
      serialization: 'advanced',
      // Vitest's stdout may hold a JSON report, so whatever a custom check prints goes to stderr.
      stdio: ['ignore', STDERR_FD, STDERR_FD, 'ipc', onCall === undefined ? 'ignore' : 'pipe'],
    });
    const pipe = onCall && this.#child.stdio[CALLS_FD];
    if (onCall !== undefined && pipe instanceof Duplex) serveCalls(pipe, onCall);
    this.#child.on('message', (message: RunnerMessage) => {
      if (message.type === 'update') onUpdate?.(message.update);
      else if (message.type === 'callback') onCallback?.(unpackSecrets(message));
      else this.#onReply(message);
    });
    this.#child.on('error', (error) => this.#failRequests(`failed (${error.message})`));
    this.#child.on('exit', (code, signal) => this.#failRequests(`ended with ${signal ?? `exit code ${code}`}`));
    this.started = this.#send(start);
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

  cancel(reason = 'Vitest has cancelled the run'): void {
    if (this.#child.connected) this.#child.send({ type: 'cancel', reason } satisfies Cancellation);
  }

  /** Disconnects from the process, which then cleans up its test data and exits. */
  close(): void {
    if (this.#child.connected) this.#child.disconnect();
  }

  #send(request: RunnerRequest): Promise<Reply> {
    return new Promise((resolve) => {
      if (this.#exitReply !== undefined) return resolve(this.#exitReply);
      this.#onReply = resolve;
      this.#child.send(packSecrets(request));
    });
  }

  #failRequests(why: string): void {
    this.#exitReply ??= runnerExitReply(why);
    this.#onReply(this.#exitReply);
  }
}
