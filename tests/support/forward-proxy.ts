import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse, request as send } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Duplex } from 'node:stream';
import type { Pems } from './certificates.js';

export interface ForwardProxyOptions {
  /** Maps each host, such as `node-1.example.test:80`, to a local port. The proxy responds 502 for other hosts. */
  readonly hosts: Readonly<Record<string, number>>;
  /** The address of this machine on which those ports listen. The default is loopback. */
  readonly targetAddress?: string;
  /** The `user:password` that the proxy requires. */
  readonly login?: string;
  /** If set, the proxy rejects every request with this status. */
  readonly refuses?: number;
  /** The headers of the proxy's own error responses, like those of Squid. */
  readonly errorHeaders?: Readonly<Record<string, string>>;
  /** If set, clients connect to the proxy over TLS. */
  readonly tls?: Pems;
}

/** A real HTTP proxy on loopback, for CONNECT and for requests in absolute form. No request leaves this machine. */
export interface ForwardProxy extends AsyncDisposable {
  readonly url: string;
  readonly port: number;
  /** The requests that it received, as `CONNECT host:443` or `GET http://host/path`. */
  readonly requests: readonly string[];
}

type Status = number | undefined;

export async function startForwardProxy(options: ForwardProxyOptions): Promise<ForwardProxy> {
  const { hosts, targetAddress = '127.0.0.1', login, refuses, errorHeaders: says = {}, tls } = options;
  const receivedRequests: string[] = [];
  const sockets = new Set<Duplex>();
  const expectedAuthorization = login === undefined ? undefined : `Basic ${Buffer.from(login).toString('base64')}`;
  const refusal = ({ headers }: IncomingMessage, port: number | undefined): Status => {
    if (expectedAuthorization !== undefined && headers['proxy-authorization'] !== expectedAuthorization) return 407;
    return refuses ?? (port === undefined ? 502 : undefined);
  };

  const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    receivedRequests.push(`${request.method} ${request.url}`);
    const url = new URL(request.url ?? '', 'http://not-absolute.invalid');
    const port = hosts[`${url.hostname}:${url.port || '80'}`];
    const status = refusal(request, port);
    if (status !== undefined || port === undefined) {
      response.writeHead(status ?? 502, says).end('said by the proxy');
      return;
    }
    const { 'proxy-authorization': _, ...headers } = request.headers;
    const path = `${url.pathname}${url.search}`;
    // The standard requires a proxy to replace the Host header with the host of the URL.
    const forwarded = send(
      { host: targetAddress, port, path, method: request.method, headers: { ...headers, host: url.host }, agent: false },
      (received) => {
        response.writeHead(received.statusCode ?? 502, received.headers);
        received.pipe(response);
      },
    );
    forwarded.on('error', () => response.destroy());
    request.pipe(forwarded);
  };

  const onConnect = (request: IncomingMessage, client: Duplex, head: Buffer): void => {
    receivedRequests.push(`CONNECT ${request.url}`);
    client.on('error', () => client.destroy());
    const port = hosts[request.url ?? ''];
    const status = refusal(request, port);
    if (status !== undefined || port === undefined) {
      const headerLines = Object.entries(says).map(([name, value]) => `${name}: ${value}\r\n`);
      client.end(`HTTP/1.1 ${status ?? 502} No\r\n${headerLines.join('')}content-length: 0\r\nconnection: close\r\n\r\n`);
      return;
    }
    const target = connect(port, targetAddress, () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      target.write(head);
      target.pipe(client).pipe(target);
    });
    sockets.add(target);
    target.on('error', () => client.destroy());
    client.on('close', () => target.destroy());
  };

  const server = tls === undefined ? createServer(onRequest) : createTlsServer(tls, onRequest);
  server.on('connect', onConnect);
  server.on('connection', (socket: Duplex) => sockets.add(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the proxy has no port');
  return {
    url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${address.port}`,
    port: address.port,
    requests: receivedRequests,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}

/** Returns an IPv4 address of this machine that is not loopback, if it has one. Requests to it stay on this machine. */
export const ownAddress = (): string | undefined =>
  Object.values(networkInterfaces())
    .flatMap((all) => all ?? [])
    .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;
