import type { Socket } from 'node:net';
import type { NetworkFaults } from './toxics.js';

/** An event of the source socket that has not yet been forwarded. `at` is the time at which it arrived. */
type SocketEvent = { readonly at: number } & (
  | { readonly kind: 'data'; readonly data: Buffer }
  | { readonly kind: 'end' }
  | { readonly kind: 'reset' }
);

/** The source socket is paused while more than this (1 MiB) waits in the queue. */
const MAX_BYTES_WAITING = 1024 * 1024;
/** A throttled connection writes this many milliseconds' worth of data at a time. */
const SLICE_MS = 50;

/**
 * Forwards one direction of a TCP connection, in order, and applies the injected network faults (`toxics`): a delay, throttling, or
 * silence, during which nothing is forwarded. Ends and resets are queued like data, so silence holds them back too.
 * @param delayed whether the injected delay applies to this direction
 * @param isLost decides whether a chunk of that size is dropped
 */
export function forwardWithNetworkFaults(
  from: Socket,
  to: Socket,
  toxics: NetworkFaults,
  delayed: boolean,
  isLost: (bytes: number) => boolean = () => false,
): void {
  const queue: SocketEvent[] = [];
  let waitingBytes = 0;
  let throttledUntil = 0;
  const enqueue = (event: SocketEvent) => {
    queue.push(event);
    // This ends the `toxics.pause` in which `forwardQueue` waits.
    toxics.wake();
  };
  from.on('data', (data: Buffer) => {
    if (isLost(data.length)) return;
    waitingBytes += data.length;
    if (waitingBytes > MAX_BYTES_WAITING) from.pause();
    enqueue({ kind: 'data', data, at: Date.now() });
  });
  from.on('end', () => {
    // `isLost(0)` tells whether data is already being dropped. If so, the end of the stream is dropped too.
    if (!isLost(0)) enqueue({ kind: 'end', at: Date.now() });
  });
  from.on('error', () => enqueue({ kind: 'reset', at: Date.now() }));
  to.on('drain', () => toxics.wake());
  to.on('close', () => toxics.wake());

  /** Returns the milliseconds until the event may be forwarded, or Infinity to wait for a change of state. */
  const waitMsFor = (event: SocketEvent | undefined): number => {
    const isBlocked = toxics.silent || to.writableNeedDrain;
    if (event === undefined || isBlocked) return Number.POSITIVE_INFINITY;
    const dueAt = event.at + (delayed ? toxics.delayMs : 0);
    const isThrottled = Number.isFinite(toxics.bytesPerSecond);
    const forwardAt = isThrottled ? Math.max(dueAt, throttledUntil) : dueAt;
    return forwardAt - Date.now();
  };

  /** Writes one slice. The rest returns to the head of the queue, so that silence can begin in the middle of a chunk. */
  const write = (event: SocketEvent & { readonly kind: 'data' }) => {
    const sliceBytes = Math.max(1, Math.floor((toxics.bytesPerSecond * SLICE_MS) / 1000));
    const slice = event.data.subarray(0, sliceBytes);
    throttledUntil = Date.now() + (slice.length / toxics.bytesPerSecond) * 1000;
    if (slice.length < event.data.length) queue.unshift({ ...event, data: event.data.subarray(slice.length) });
    to.write(slice);
    waitingBytes -= slice.length;
    if (waitingBytes <= MAX_BYTES_WAITING && from.isPaused()) from.resume();
  };

  const forwardQueue = async () => {
    while (!to.destroyed) {
      const event = queue[0];
      const waitMs = waitMsFor(event);
      if (event === undefined || waitMs > 0) {
        await toxics.pause(waitMs);
        continue;
      }
      queue.shift();
      if (event.kind === 'reset') to.resetAndDestroy();
      else if (event.kind === 'end') to.end();
      else write(event);
      if (event.kind === 'end') return;
    }
  };
  void forwardQueue();
}
