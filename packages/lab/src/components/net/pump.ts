import type { Socket } from 'node:net';
import { resetSocket } from './reset-socket.js';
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

/** The end or the reset of the connection is queued like data, so silence holds it back too. */
export function forwardWithNetworkFaults(
  from: Socket,
  to: Socket,
  faults: NetworkFaults,
  appliesDelay: boolean,
  shouldDrop: (bytes: number) => boolean = () => false,
): void {
  const queue: SocketEvent[] = [];
  let waitingBytes = 0;
  let throttledUntil = 0;
  const enqueue = (event: SocketEvent) => {
    queue.push(event);
    // `forwardQueue` waits in `faults.pause`, and `wake` ends that wait.
    faults.wake();
  };
  from.on('data', (data: Buffer) => {
    if (shouldDrop(data.length)) return;
    waitingBytes += data.length;
    if (waitingBytes > MAX_BYTES_WAITING) from.pause();
    enqueue({ kind: 'data', data, at: Date.now() });
  });
  from.on('end', () => {
    // Once data is being dropped, even an empty chunk is dropped. The end of the stream is then dropped too.
    const isDroppingData = shouldDrop(0);
    if (!isDroppingData) enqueue({ kind: 'end', at: Date.now() });
  });
  from.on('error', () => enqueue({ kind: 'reset', at: Date.now() }));
  to.on('drain', () => faults.wake());
  to.on('close', () => faults.wake());

  /** Returns the milliseconds until the event may be forwarded, or Infinity to wait for a change of state. */
  const waitMsFor = (event: SocketEvent | undefined): number => {
    const isBlocked = faults.silent || to.writableNeedDrain;
    if (event === undefined || isBlocked) return Number.POSITIVE_INFINITY;
    const dueAt = event.at + (appliesDelay ? faults.delayMs : 0);
    const isThrottled = Number.isFinite(faults.bytesPerSecond);
    const forwardAt = isThrottled ? Math.max(dueAt, throttledUntil) : dueAt;
    return forwardAt - Date.now();
  };

  /** Writes as much of a chunk as the throttle allows. The remainder returns to the head of the queue, so silence can begin mid-chunk. */
  const writeSlice = (event: SocketEvent & { readonly kind: 'data' }) => {
    const sliceBytes = Math.max(1, Math.floor((faults.bytesPerSecond * SLICE_MS) / 1000));
    const slice = event.data.subarray(0, sliceBytes);
    throttledUntil = Date.now() + (slice.length / faults.bytesPerSecond) * 1000;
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
        await faults.pause(waitMs);
        continue;
      }
      queue.shift();
      if (event.kind === 'reset') resetSocket(to);
      else if (event.kind === 'end') to.end();
      else writeSlice(event);
      if (event.kind === 'end') return;
    }
  };
  void forwardQueue();
}
