import { finished } from 'node:stream/promises';

const MAX_LINES = 200;

/** Keeps the last lines of a container's log in memory, so that they can be read after the container is removed. */
export class LogTailBuffer {
  #lines: string[] = [];
  #partialLine = '';
  #streamsEnded: Promise<void> = Promise.resolve();

  follow(stream: NodeJS.ReadableStream): void {
    stream.on('data', (chunk: Buffer | string) => this.#add(chunk.toString()));
    // Docker breaks the connection when a container is removed. The lines read so far are kept.
    stream.on('error', () => undefined);
    const streamEnded = finished(stream).catch(() => undefined);
    this.#streamsEnded = Promise.all([this.#streamsEnded, streamEnded]).then(() => undefined);
  }

  /** Waits until every followed stream has ended. A container's last lines can arrive after its exit is reported. */
  async complete(): Promise<void> {
    await this.#streamsEnded;
  }

  tail(lineCount = 20): string {
    const allLines = this.#partialLine === '' ? this.#lines : [...this.#lines, this.#partialLine];
    return allLines.slice(-lineCount).join('\n');
  }

  #add(text: string): void {
    const parts = (this.#partialLine + text).split('\n');
    this.#partialLine = parts.pop() ?? '';
    this.#lines = [...this.#lines, ...parts.map((line) => line.trimEnd())].slice(-MAX_LINES);
  }
}
