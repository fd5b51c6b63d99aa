import { timerMs } from '../../../model/duration.js';

export class RequestAborted extends Error {
  override readonly name = 'RequestAborted';
  constructor(readonly why: 'deadline' | 'interrupted') {
    super(why === 'deadline' ? 'the time limit of one request was reached' : 'the run was interrupted');
  }
}

/** Provides a signal that aborts after `ms`, or when `outer` does. Disposing it removes its timer and listener. */
export class Deadline implements Disposable {
  readonly #controller = new AbortController();
  readonly #timer: NodeJS.Timeout;
  readonly #interrupt = (): void => this.#controller.abort(new RequestAborted('interrupted'));

  constructor(
    ms: number,
    readonly outer: AbortSignal,
  ) {
    this.#timer = setTimeout(() => this.#controller.abort(new RequestAborted('deadline')), timerMs(ms));
    if (outer.aborted) this.#interrupt();
    else outer.addEventListener('abort', this.#interrupt, { once: true });
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.outer.removeEventListener('abort', this.#interrupt);
  }
}
