/** An async queue with many writers and one reader. It is not an async generator, because those allocate several promises per item. */
export class Channel<T> implements AsyncIterableIterator<T, undefined> {
  #waiting: T[] = [];
  /** The items that the reader is consuming. New items collect in `#waiting` meanwhile. */
  #batch: Iterator<T> = [].values();
  /** Set once the writers have finished, with the error if they failed. */
  #end: { readonly error?: unknown } | undefined;
  #wake: (() => void) | undefined;

  push(item: T): void {
    this.#waiting.push(item);
    this.#wake?.();
  }

  close(): void {
    this.#end ??= {};
    this.#wake?.();
  }

  fail(error: unknown): void {
    this.#end ??= { error };
    this.#wake?.();
  }

  async next(): Promise<IteratorResult<T, undefined>> {
    for (;;) {
      const next = this.#batch.next();
      if (next.done !== true) return next;
      if (this.#waiting.length > 0) {
        this.#batch = this.#waiting.values();
        this.#waiting = [];
      } else if (this.#end) {
        if ('error' in this.#end) throw this.#end.error;
        return { done: true, value: undefined };
      } else {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        this.#wake = undefined;
      }
    }
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
