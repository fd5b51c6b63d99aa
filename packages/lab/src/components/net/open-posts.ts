import type { Socket } from 'node:net';

const LAST_CHUNK = '0\r\n\r\n';
const CHUNKED_HEADER = /^transfer-encoding: *chunked/im;

/** Counts the POST requests of a wire whose response has not ended. A node goes on with a chat whose client has left, so that counts too. */
export class OpenPosts {
  readonly #clients = new Set<Socket>();

  get count(): number {
    return this.#clients.size;
  }

  watch(client: Socket, target: Socket): void {
    let isChunked: boolean | undefined;
    client.on('data', (data: Buffer) => {
      if (data.toString('latin1', 0, 5) !== 'POST ') return;
      isChunked = undefined;
      this.#clients.add(client);
    });
    target.on('data', (data: Buffer) => {
      if (!this.#clients.has(client)) return;
      isChunked ??= CHUNKED_HEADER.test(data.toString('latin1'));
      if (!isChunked || data.subarray(-LAST_CHUNK.length).toString('latin1') === LAST_CHUNK) this.#clients.delete(client);
    });
  }

  /** Call it once the target can no longer be at work on these requests. */
  clear(): void {
    this.#clients.clear();
  }
}
