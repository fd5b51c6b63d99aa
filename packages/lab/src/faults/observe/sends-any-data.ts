import { connect } from 'fake-aisbf/net';
import type { Endpoint } from '../../components/net/endpoint.js';

/**
 * Connects to a server and returns whether it sends any data before the timeout.
 *
 * @param request is sent first. Omit it for servers that begin with a greeting, such as MySQL.
 */
export function sendsAnyData({ host, port }: Endpoint, timeoutMs: number, request = ''): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs });
    const finish = (hasData: boolean): void => {
      socket.destroy();
      resolve(hasData);
    };
    socket.once('connect', () => socket.write(request));
    socket.once('data', () => finish(true));
    socket.once('error', () => finish(false));
    socket.once('timeout', () => finish(false));
  });
}
