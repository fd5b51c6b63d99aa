import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll } from 'vitest';

/** The lock is an abstract socket, which the kernel frees when its process exits. On systems other than Linux there is no locking. */
const LOCK_SOCKET = '\0aisbf-check-released-nodes';
const MAX_WAIT_MS = 45 * 60_000;

async function tryLock(): Promise<(() => void) | undefined> {
  const server = createServer();
  try {
    server.listen(LOCK_SOCKET);
    await once(server, 'listening');
    server.unref();
    return () => server.close();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EADDRINUSE') return undefined;
    return () => undefined;
  }
}

/** Makes the suite hold a machine-wide lock, because on 2 cores labs of released nodes are slower in parallel than in sequence. */
export function oneAtATime(): void {
  let release: (() => void) | undefined;
  beforeAll(async () => {
    for (release = await tryLock(); release === undefined; release = await tryLock()) await sleep(500);
  }, MAX_WAIT_MS);
  afterAll(() => release?.());
}
