import { once } from 'node:events';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { timerMs } from '../../../model/duration.js';
import type { Address } from './store-tls.js';

/** Returns true if the socket emits the event in time, with a value that `isExpected` accepts. It always closes the socket. */
async function emitsInTime(
  socket: Socket,
  event: string,
  withinMs: number,
  isExpected: (value: unknown) => boolean = () => true,
): Promise<boolean> {
  socket.on('error', () => undefined);
  try {
    const [value]: readonly unknown[] = await once(socket, event, { signal: AbortSignal.timeout(timerMs(withinMs)) });
    return isExpected(value);
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/**
 * Tests whether a server completes a TLS handshake. A closed plain connection does not show that the server requires TLS, because the
 * server may be shutting down. No data is sent, so the certificate need not be verified.
 */
export const speaksTls = (to: Address, withinMs: number): Promise<boolean> =>
  emitsInTime(connectTls({ ...to, rejectUnauthorized: false }), 'secureConnect', withinMs);

/** A Redis reply begins with + or -, as in `+PONG` and `-NOAUTH`. */
const isReply = (data: unknown): boolean => Buffer.isBuffer(data) && /^[+-]/.test(data.toString('latin1', 0, 1));

/** Tests whether Redis replies without TLS. A TLS client only times out at such a server, which mistakes the handshake for a partial command. */
export function speaksPlainRedis(to: Address, withinMs: number): Promise<boolean> {
  const socket = connectPlain(to, () => socket.write('PING\r\n'));
  return emitsInTime(socket, 'data', withinMs, isReply);
}
