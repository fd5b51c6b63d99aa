import { once } from 'node:events';
import { createServer } from 'node:net';

/** Every server of a lab listens on this address only. */
export const LOOPBACK = '127.0.0.1';

/** Returns whether a socket can be bound to the address. Linux allows all of 127.0.0.0/8; other systems allow only 127.0.0.1. */
export async function canBind(address: string): Promise<boolean> {
  const server = createServer();
  try {
    server.listen(0, address);
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
