import { lstatSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import type { RunEvent } from './events.js';
import { RecordError } from './record-error.js';
import { RecordWriter } from './writer.js';

export interface BestEffortRecordOptions {
  /** The path of the record. Without it, no record is written. */
  readonly record?: string | undefined;
  /** The folder that a relative path starts from. */
  readonly cwd?: string | undefined;
  /** Receives the error if the record cannot be written. Without it, the error is thrown and ends the run. */
  readonly onRecordLost?: ((error: Error) => void) | undefined;
}

/** A disk that was full from the start leaves an empty file, which later commands would report as a damaged record. */
function removeIfEmpty(path: string): void {
  try {
    const file = lstatSync(path);
    if (file.isFile() && file.size === 0) rmSync(path);
  } catch {
    // The failed write is reported anyway.
  }
}

/** Writes a run record, and stops writing after the first failure. A full disk is no reason to abort a diagnosis. */
export class BestEffortRecord implements Disposable {
  #writer: RecordWriter | undefined;
  #path: string | undefined;
  readonly #cwd: string;
  readonly #onRecordLost: BestEffortRecordOptions['onRecordLost'];

  /** @throws {RecordError} if the file cannot be created and there is no `onRecordLost` */
  constructor({ record: path, cwd = process.cwd(), onRecordLost }: BestEffortRecordOptions) {
    this.#cwd = cwd;
    this.#onRecordLost = onRecordLost;
    if (path === undefined) return;
    this.#tryOrGiveUp(() => {
      this.#writer = new RecordWriter(path, cwd);
      this.#path = path;
    });
  }

  /** The path of the record. It is undefined if none was requested, or if writing it failed. */
  get path(): string | undefined {
    return this.#path;
  }

  write(event: RunEvent): void {
    this.#tryOrGiveUp(() => this.#writer?.write(event));
  }

  [Symbol.dispose](): void {
    this.#writer?.close();
    this.#writer = undefined;
  }

  #tryOrGiveUp(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (this.#onRecordLost === undefined || !(error instanceof RecordError)) throw error;
      this[Symbol.dispose]();
      if (this.#path !== undefined) removeIfEmpty(resolve(this.#cwd, this.#path));
      this.#path = undefined;
      this.#onRecordLost(error);
    }
  }
}
